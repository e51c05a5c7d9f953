package sh.crit.e2d.db.internal.model;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The values that {@code @Required(nonZero = true)} refuses, in their stored form. */
final class ZeroValues {
  private static final Map<String, Predicate<Object>> BY_TYPE =
      Map.ofEntries(
          Map.entry("int8", ZeroValues::isNumber),
          Map.entry("int16", ZeroValues::isNumber),
          Map.entry("int32", ZeroValues::isNumber),
          Map.entry("int64", ZeroValues::isNumber),
          Map.entry("float32", ZeroValues::isNumber),
          Map.entry("float64", ZeroValues::isNumber),
          Map.entry("integer", ZeroValues::isDecimal),
          Map.entry("decimal", ZeroValues::isDecimal),
          Map.entry("bool", Boolean.FALSE::equals),
          Map.entry("char", "\0"::equals),
          Map.entry("string", ""::equals),
          Map.entry("bytes", ""::equals),
          Map.entry("duration", "PT0S"::equals));

  private ZeroValues() {}

  private static boolean isNumber(Object stored) {
    return stored instanceof Number number && number.doubleValue() == 0;
  }

  private static boolean isDecimal(Object stored) {
    return new BigDecimal((String) stored).signum() == 0;
  }

  static boolean exist(ValueType type) {
    return type instanceof ContainerType || BY_TYPE.containsKey(type.describe());
  }

  static boolean is(ValueType type, Object stored) {
    return type instanceof ContainerType
        ? List.of(List.of(), Map.of()).contains(stored)
        : BY_TYPE.get(type.describe()).test(stored);
  }
}
