package sh.crit.e2d.launcher.internal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker.Value;

/** Prints a configuration for people or for machines. */
final class ConfigurationReport {
  private static final String NOTHING = "-";
  private static final List<String> TITLES = List.of("KEY", "VALUE", "FROM");

  private ConfigurationReport() {}

  /** The values, one line each; ends with a line break. */
  static String values(List<Value> values, boolean json) {
    if (json) {
      return Gsons.UNESCAPED.toJson(values) + System.lineSeparator();
    }
    int keys = width(values.stream().map(Value::key).toList(), TITLES.get(0));
    int texts = width(values.stream().map(ConfigurationReport::shown).toList(), TITLES.get(1));
    StringBuilder text = new StringBuilder();
    String format = "%-" + keys + "s  %-" + texts + "s  %s%n";
    text.append(format.formatted(TITLES.toArray()));
    values.forEach(
        value -> text.append(format.formatted(value.key(), shown(value), value.origin())));
    return text.toString();
  }

  private static int width(List<String> texts, String title) {
    return Math.max(
        title.length(),
        texts.stream().mapToInt(String::length).filter(n -> n < 60).max().orElse(0));
  }

  private static String shown(Value value) {
    return value.value().isEmpty() ? NOTHING : value.value();
  }

  /** A document as it is, or as the only field of an object. Ends with a line break. */
  static String converted(String document, boolean json) {
    return json
        ? Gsons.UNESCAPED.toJson(Map.of("document", document)) + System.lineSeparator()
        : document;
  }

  /** The message that the configuration is valid. Ends with a line break. */
  static String fine(String source, List<String> warnings, boolean json) {
    if (json) {
      Map<String, Object> answer = new LinkedHashMap<>();
      answer.put("valid", true);
      answer.put("source", source);
      answer.put("warnings", warnings);
      return Gsons.UNESCAPED.toJson(answer) + System.lineSeparator();
    }
    return source + " is valid" + System.lineSeparator();
  }
}
