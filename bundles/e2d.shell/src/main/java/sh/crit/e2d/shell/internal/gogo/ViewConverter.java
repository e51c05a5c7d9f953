package sh.crit.e2d.shell.internal.gogo;

import java.time.Instant;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAmount;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.command.Process;
import org.osgi.service.component.annotations.Component;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.spi.command.TextLayout;

/** Formats views, the records that e2d's commands return, for the terminal of a Gogo session. */
@Component(service = Converter.class)
public final class ViewConverter implements Converter {
  private static final String TYPED = GogoCommands.SCOPE + ":";

  /** Converts nothing, because views are only formatted as text and never parsed. */
  @Override
  public Object convert(Class<?> desiredType, Object value) {
    return null;
  }

  /** The text of a view or of a part of one. Null for other values, which Gogo formats itself. */
  @Override
  public CharSequence format(Object target, int level, Converter escape) {
    if (!(escape instanceof CommandSession session)) {
      return null;
    }
    SessionResults results = SessionResults.of(session);
    return results
        .find(target)
        .filter(any -> level == INSPECT && !results.isJson(target))
        .<CharSequence>map(result -> result.text(screen(session)))
        .orElseGet(() -> part(target, level, session));
  }

  /**
   * Formats a part of a view. Gogo's default format would list the getters of these values, such as
   * the declaring class of an enum constant.
   */
  private static CharSequence part(Object value, int level, CommandSession session) {
    return switch (value) {
      case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT);
      case Optional<?> optional ->
          optional.map(content -> session.format(content, level)).orElse("");
      case Temporal _, TemporalAmount _ -> value.toString();
      case Record view -> fields(view, level, session);
      case null, default -> null;
    };
  }

  /**
   * Formats a record with one line per field, or on a single line if it is nested in another value.
   */
  private static String fields(Record view, int level, CommandSession session) {
    Map<String, Object> fields = ViewJson.fields(view);
    int width = fields.keySet().stream().mapToInt(String::length).max().orElse(0) + 2;
    StringJoiner text =
        level == INSPECT ? new StringJoiner("\n") : new StringJoiner(", ", "{", "}");
    fields.forEach((name, value) -> {
      String gap = level == INSPECT ? " ".repeat(width - name.length()) : "=";
      text.add((name + gap + TextLayout.clean(session.format(value, LINE).toString())).strip());
    });
    return text.toString();
  }

  static TextLayout screen(CommandSession session) {
    Process process = Process.Utils.current();
    boolean piped = process != null && !process.isTty(1);
    if (piped) {
      return TextLayout.PLAIN.calledBy(TYPED).at(Instant.now());
    }
    String type = session.get("TERM") instanceof String given ? given : "";
    int columns = session.get("COLUMNS") instanceof Number given ? given.intValue() : 0;
    return TextLayout.of(type, columns).calledBy(TYPED).at(Instant.now());
  }
}
