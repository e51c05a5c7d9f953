package sh.crit.e2d.config.internal.schema;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.config.internal.values.Syntax;

/**
 * A setting that a plugin declares with OSGi Metatype.
 *
 * @param id the name of its property in Config Admin
 * @param type the Metatype name of its type, such as {@code Integer} or {@code Password}
 * @param cardinality 0 for a single value. Otherwise its absolute value is the maximum number of
 *     values, which form an array if it is positive and a list if it is negative.
 * @param fallback its default; empty for none
 * @param options the allowed values; empty for any
 * @param min the minimum of a number, or the minimum length of a text; empty for no limit
 */
public record PluginSetting(
    String pid,
    String id,
    String type,
    int cardinality,
    Optional<String> fallback,
    boolean required,
    List<String> options,
    Optional<BigDecimal> min,
    Optional<BigDecimal> max) {

  /**
   * Returns the setting's name within {@code plugins.settings}: the PID and the ID, joined by a
   * dot. If the ID begins with a dot, which marks a private property in OSGi, no second dot is
   * added.
   */
  public String name() {
    return pid + (id.startsWith(".") ? "" : ".") + id;
  }

  public boolean isSecret() {
    return type.equals("Password");
  }

  /** The values that tab completion offers. */
  public List<String> choices() {
    return type.equals("Boolean") ? List.of("true", "false") : options;
  }

  /**
   * Converts a text to the declared type. Several values are separated by commas.
   *
   * @throws IllegalArgumentException if the text is invalid; the message does not contain the text
   */
  public Object parse(String text) {
    if (cardinality == 0) {
      return one(text);
    }
    List<Object> all = Stream.of(text.split(",", -1)).map(each -> one(each.strip())).toList();
    if (all.size() > Math.abs((long) cardinality)) {
      throw new IllegalArgumentException(
          "has too many values; write at most " + Math.abs(cardinality));
    }
    return cardinality < 0
        ? all
        : all.toArray((Object[]) Array.newInstance(all.get(0).getClass(), all.size()));
  }

  private Object one(String text) {
    if (!options.isEmpty() && !options.contains(text)) {
      throw new IllegalArgumentException(
          "is not a choice; write one of " + String.join(", ", options));
    }
    Object value = typed(text);
    BigDecimal size =
        value instanceof Number ? new BigDecimal(text.strip()) : BigDecimal.valueOf(text.length());
    if (min.filter(least -> size.compareTo(least) < 0).isPresent()
        || max.filter(most -> size.compareTo(most) > 0).isPresent()) {
      throw new IllegalArgumentException(
          "is out of range; write "
              + (value instanceof Number ? "a number" : "a text with a length")
              + min.map(least -> " from " + least).orElse("")
              + max.map(most -> " up to " + most).orElse(""));
    }
    return value;
  }

  private Object typed(String text) {
    try {
      return switch (type) {
        case "Boolean" -> Syntax.BOOLEAN.parser().apply(text.strip());
        case "Long" -> Long.valueOf(text.strip());
        case "Integer" -> Integer.valueOf(text.strip());
        case "Short" -> Short.valueOf(text.strip());
        case "Byte" -> Byte.valueOf(text.strip());
        case "Double" -> Double.valueOf(new BigDecimal(text.strip()).doubleValue());
        case "Float" -> Float.valueOf(new BigDecimal(text.strip()).floatValue());
        case "Character", "Char" -> character(text);
        default -> text;
      };
    } catch (NumberFormatException e) {
      // Omit the cause, because its message repeats the value.
      throw new IllegalArgumentException(
          "is not a number of the type " + type + "; write one such as " + fallback.orElse("1"));
    }
  }

  private static Character character(String text) {
    if (text.length() != 1) {
      throw new IllegalArgumentException("is not one character; write one");
    }
    return text.charAt(0);
  }
}
