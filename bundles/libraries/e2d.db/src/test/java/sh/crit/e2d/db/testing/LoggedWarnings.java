package sh.crit.e2d.db.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the warnings of e2db. */
public final class LoggedWarnings {
  private LoggedWarnings() {}

  /** Returns those that this thread logs during the work. */
  public static List<String> of(Runnable work) {
    Logger log = (Logger) LoggerFactory.getLogger("sh.crit.e2d.db");
    ListAppender<ILoggingEvent> seen = new ListAppender<>();
    seen.start();
    log.addAppender(seen);
    try {
      work.run();
    } finally {
      log.detachAppender(seen);
    }
    return List.copyOf(seen.list).stream()
        .filter(event -> event.getLevel().equals(Level.WARN))
        .filter(event -> event.getThreadName().equals(Thread.currentThread().getName()))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }
}
