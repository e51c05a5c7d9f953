package sh.crit.e2d.db.internal.model;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The values that {@code @Required(nonZero = true)} refuses, in their stored form. */
final class Zeros {
  private static final Predicate<Object> NUMBER =
      v -> v instanceof Number n && n.doubleValue() == 0;
  private static final Predicate<Object> DECIMAL = v -> new BigDecimal((String) v).signum() == 0;
  private static final Map<String, Predicate<Object>> BY_TYPE =
      Map.ofEntries(
          Map.entry("int8", NUMBER),
          Map.entry("int16", NUMBER),
          Map.entry("int32", NUMBER),
          Map.entry("int64", NUMBER),
          Map.entry("float32", NUMBER),
          Map.entry("float64", NUMBER),
          Map.entry("integer", DECIMAL),
          Map.entry("decimal", DECIMAL),
          Map.entry("bool", Boolean.FALSE::equals),
          Map.entry("char", "\0"::equals),
          Map.entry("string", ""::equals),
          Map.entry("bytes", ""::equals),
          Map.entry("duration", "PT0S"::equals));

  private Zeros() {}

  static boolean exist(ValueType type) {
    return type instanceof Holder || BY_TYPE.containsKey(type.describe());
  }

  static boolean is(ValueType type, Object stored) {
    return type instanceof Holder
        ? List.of(List.of(), Map.of()).contains(stored)
        : BY_TYPE.get(type.describe()).test(stored);
  }
}
