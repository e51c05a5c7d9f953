package sh.crit.e2d.common.text;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses manifest headers in the syntax of OSGi. */
public final class Clauses {
  private Clauses() {}

  /**
   * One of the comma-separated clauses of a header.
   *
   * @param paths the parts that are not parameters, for example package names
   * @param parameters the values, keyed by the text before the equals sign: an attribute's name
   *     with its type, or a directive's name with its colon
   */
  public record Clause(List<String> paths, Map<String, String> parameters) {}

  /** The clauses of a header; empty if it is absent. */
  public static List<Clause> of(String header) {
    List<Clause> clauses = new ArrayList<>();
    if (header == null) {
      return clauses;
    }
    for (String text : split(header, ',')) {
      List<String> paths = new ArrayList<>();
      Map<String, String> parameters = new LinkedHashMap<>();
      for (String part : split(text, ';')) {
        int equals = part.indexOf('=');
        int quote = part.indexOf('"');
        if (equals < 0 || (quote >= 0 && quote < equals)) {
          paths.add(part.strip());
        } else {
          parameters.put(part.substring(0, equals).strip(), plain(part.substring(equals + 1)));
        }
      }
      clauses.add(new Clause(paths, parameters));
    }
    return clauses;
  }

  /** A value without its quotes. */
  public static String plain(String value) {
    String text = value.strip();
    boolean quoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"");
    return quoted ? text.substring(1, text.length() - 1) : text;
  }

  /** Splits at a separator that is neither quoted nor escaped, and leaves out blank parts. */
  public static List<String> split(String text, char separator) {
    List<String> parts = new ArrayList<>();
    char[] all = text.toCharArray();
    boolean quoted = false;
    int begin = 0;
    for (int i = 0; i < all.length; i += all[i] == '\\' ? 2 : 1) {
      quoted ^= all[i] == '"';
      if (all[i] == separator && !quoted) {
        parts.add(text.substring(begin, i));
        begin = i + 1;
      }
    }
    parts.add(text.substring(begin));
    parts.removeIf(String::isBlank);
    return parts;
  }
}
