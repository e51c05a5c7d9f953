package sh.crit.e2d.launcher.internal.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import sh.crit.e2d.internal.runtime.NodeLog.LogLine;
import sh.crit.e2d.internal.runtime.RecentLog;

/**
 * Keeps the most recent log entries for reports and commands, because standard output cannot be
 * read back. Entries below INFO have their own buffer, so that they do not displace more important
 * ones. Thread-safe.
 */
final class LogMemory implements RecentLog {
  private static final int SPACE = 256 << 10;
  private static final int MAX_ENTRY_LENGTH = 16 << 10;

  private final Ring usual = new Ring();
  private final Ring details = new Ring();
  private long count;

  private static final class Ring {
    private final Deque<LogLine> entries = new ArrayDeque<>();
    private int size;

    void add(LogLine entry) {
      entries.addLast(entry);
      size += entry.text().length() + 1;
      while (size > SPACE) {
        size -= entries.removeFirst().text().length() + 1;
      }
    }

    void copyAfter(long number, List<LogLine> to) {
      for (Iterator<LogLine> newest = entries.descendingIterator(); newest.hasNext(); ) {
        LogLine entry = newest.next();
        if (entry.number() <= number) {
          return;
        }
        to.add(entry);
      }
    }
  }

  /** Returns an appender that omits etcd's lines, because etcd has its own log file. */
  Appender<ILoggingEvent> appender(Function<ILoggingEvent, String> layout) {
    return new UnsynchronizedAppenderBase<>() {
      @Override
      protected void append(ILoggingEvent event) {
        if (!event.getLoggerName().equals("etcd")) {
          add(event.getInstant(), event.getLevel(), event.getLoggerName(), layout.apply(event));
        }
      }
    };
  }

  synchronized void add(Instant time, Level level, String logger, String entry) {
    int length = entry.length() - (entry.endsWith("\n") ? 1 : 0);
    String text = entry.substring(0, Math.min(length, MAX_ENTRY_LENGTH));
    (level.isGreaterOrEqual(Level.INFO) ? usual : details)
        .add(new LogLine(++count, time, LogbackLog.name(level), logger, text));
    notifyAll();
  }

  /** Returns the entries after the given sequence number, oldest first. */
  List<LogLine> after(long number) {
    List<LogLine> found = new ArrayList<>();
    synchronized (this) {
      usual.copyAfter(number, found);
      details.copyAfter(number, found);
    }
    found.sort(Comparator.comparingLong(LogLine::number));
    return found;
  }

  /** Waits until there is an entry after the given sequence number. */
  synchronized void awaitAfter(long number) throws InterruptedException {
    while (count <= number) {
      wait();
    }
  }

  @Override
  public synchronized String text() {
    return usual.entries.stream().map(entry -> entry.text() + "\n").collect(Collectors.joining());
  }
}
