package sh.crit.e2d.config.internal.edit;

import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;
import sh.crit.e2d.config.internal.schema.ValueShape;

/** Formats scalar values so that a YAML parser reads them back unchanged. */
final class YamlScalars {
  private static final Pattern PLAIN = Pattern.compile("[\\w/]([\\w./+@=:%-]*[\\w./+=-])?");
  private static final Pattern NUMBER_OR_FLAG = Pattern.compile("0|[1-9]\\d*|true|false");

  private YamlScalars() {}

  /**
   * Returns the value, with quotes if it needs them.
   *
   * @param inline whether the value is inside brackets, where some parsers reject a colon
   * @param style the style of the value that it replaces
   */
  static String write(String value, ValueShape shape, boolean inline, ScalarStyle style) {
    boolean textual =
        shape != ValueShape.NUMBER
            && shape != ValueShape.FLAG
            && shape != ValueShape.LITERAL
            && shape != ValueShape.OPTIONS
            && shape != ValueShape.SETTINGS;
    if (!textual && NUMBER_OR_FLAG.matcher(value).matches()) {
      return value;
    } else if (style == ScalarStyle.SINGLE_QUOTED && value.matches("[ -~]*")) {
      return "'" + value.replace("'", "''") + "'";
    }
    boolean plain =
        style != ScalarStyle.DOUBLE_QUOTED
            && PLAIN.matcher(value).matches()
            && !(inline && value.contains(":"))
            && new Resolver().resolve(NodeId.scalar, value, true).equals(Tag.STR);
    return plain ? value : quoted(value);
  }

  private static String quoted(String value) {
    StringBuilder text = new StringBuilder("\"");
    for (int c : value.codePoints().toArray()) {
      if (c == '"' || c == '\\') {
        text.append('\\').appendCodePoint(c);
      } else if ((c >= ' ' && c <= '~') || Character.isLetterOrDigit(c)) {
        text.appendCodePoint(c);
      } else {
        text.append((Character.isBmpCodePoint(c) ? "\\u%04x" : "\\U%08x").formatted(c));
      }
    }
    return text.append('"').toString();
  }
}
