package sh.crit.e2d.launcher.internal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.common.json.Gsons;

/** Prints a configuration for people or for machines. */
final class ConfigurationReport {
  private ConfigurationReport() {}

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
