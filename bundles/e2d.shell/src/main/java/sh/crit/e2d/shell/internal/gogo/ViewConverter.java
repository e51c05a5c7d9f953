package sh.crit.e2d.shell.internal.gogo;

import java.time.Instant;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.command.Process;
import org.osgi.service.component.annotations.Component;
import sh.crit.e2d.spi.command.TextLayout;

/** Formats the views of the appliance in a Gogo session, for the width of its terminal. */
@Component(service = Converter.class)
public final class ViewConverter implements Converter {
  private static final String TYPED = GogoCommands.SCOPE + ":";

  /** Gogo only needs views as text and never reads them back. */
  @Override
  public Object convert(Class<?> desiredType, Object value) {
    return null;
  }

  /**
   * The text of a view in full. Null for other values and shorter forms, which Gogo formats itself.
   */
  @Override
  public CharSequence format(Object target, int level, Converter escape) {
    if (level != INSPECT || !(escape instanceof CommandSession session)) {
      return null;
    }
    SessionResults results = SessionResults.of(session);
    return results.isJson(target)
        ? null
        : results.find(target).map(result -> result.text(screen(session))).orElse(null);
  }

  private static TextLayout screen(CommandSession session) {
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
