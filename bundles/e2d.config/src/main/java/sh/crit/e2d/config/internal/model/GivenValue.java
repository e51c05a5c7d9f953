package sh.crit.e2d.config.internal.model;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.config.ValueOrigin;

/** A configuration value as it was written in its source, before it is interpreted. */
public sealed interface GivenValue {
  /** Where the value was written. */
  ValueOrigin origin();

  /** The written value without its origin, for comparisons. */
  default Object content() {
    if (this instanceof Items list) {
      return list.items().stream().map(Scalar::text).toList();
    }
    return this instanceof Scalar one ? one.text() : entries();
  }

  /** Returns the entries by name; empty unless this value is a {@link Pairs}. */
  default Map<String, String> entries() {
    Map<String, String> entries = new LinkedHashMap<>();
    if (this instanceof Pairs named) {
      named.pairs().forEach(pair -> entries.put(pair.name(), pair.value().text()));
    }
    return entries;
  }

  /**
   * One value.
   *
   * @param text the value, without surrounding quotes and spaces
   * @param origin where the value was written
   */
  record Scalar(String text, ValueOrigin origin) implements GivenValue {}

  /** Several values. */
  record Items(List<Scalar> items, ValueOrigin origin) implements GivenValue {
    public Items {
      items = List.copyOf(items);
    }

    /** Creates a list, and splits each text that contains several values into separate items. */
    public static Items of(List<Scalar> written, ValueOrigin origin) {
      List<Scalar> items = new ArrayList<>();
      for (Scalar each : written) {
        List<String> values = TypedText.values(each.text());
        (values.isEmpty() ? List.of("") : values)
            .forEach(value -> items.add(new Scalar(value, each.origin())));
      }
      return new Items(items, origin);
    }
  }

  /** Named values, in the given order. */
  record Pairs(List<Pair> pairs, ValueOrigin origin) implements GivenValue {
    public Pairs {
      pairs = List.copyOf(pairs);
    }
  }

  /** One named value. */
  record Pair(String name, Scalar value) {
    /** Reads {@code name=value}; without {@code =} the value is empty. */
    public static Pair of(Scalar written) {
      String[] parts = written.text().split("=", 2);
      String value = parts.length < 2 ? "" : TypedText.value(parts[1]);
      return new Pair(TypedText.value(parts[0]), new Scalar(value, written.origin()));
    }
  }
}
