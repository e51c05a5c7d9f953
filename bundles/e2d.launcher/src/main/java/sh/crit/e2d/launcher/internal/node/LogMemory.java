package sh.crit.e2d.launcher.internal.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import sh.crit.e2d.spi.notice.RecentLog;

/**
 * Keeps the end of the log for reports, because standard output cannot be read back. Any thread.
 */
final class LogMemory implements RecentLog {
  private static final int ROOM = 256 << 10;
  private static final int MAX_ENTRY_LENGTH = 16 << 10;

  private final Deque<String> entries = new ArrayDeque<>();
  private int size;

  /** An appender that leaves out etcd's lines, which are in its own file. */
  Appender<ILoggingEvent> appender(Function<ILoggingEvent, String> layout) {
    return new UnsynchronizedAppenderBase<>() {
      @Override
      protected void append(ILoggingEvent event) {
        if (event.getLevel().isGreaterOrEqual(Level.INFO)
            && !event.getLoggerName().equals("etcd")) {
          add(layout.apply(event));
        }
      }
    };
  }

  synchronized void add(String entry) {
    entries.addLast(
        entry.length() > MAX_ENTRY_LENGTH ? entry.substring(0, MAX_ENTRY_LENGTH) + "\n" : entry);
    size += entries.getLast().length();
    while (size > ROOM) {
      size -= entries.removeFirst().length();
    }
  }

  @Override
  public synchronized String text() {
    return String.join("", entries);
  }
}
