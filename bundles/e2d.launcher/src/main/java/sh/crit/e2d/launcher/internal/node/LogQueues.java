package sh.crit.e2d.launcher.internal.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.Encoder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.runtime.SideChannel;

/**
 * Puts a queue between the logging threads and each log destination, so that an unread pipe or a
 * hanging disk blocks nothing else. Thread-safe.
 */
final class LogQueues implements WarningSource {
  private static final long SPACE = 2 << 20;

  /** The memory that a queued line needs in addition to its text. */
  private static final int OVERHEAD = 100;

  private static final int OVERHEAD_OF_EVENT = 1000;

  private final List<SideChannel> channels = new CopyOnWriteArrayList<>();
  private final Duration patience;
  private final LongConsumer gap;

  /**
   * @param patience the time after which a write counts as blocked
   * @param gap receives the number of dropped lines when writing works again
   */
  LogQueues(Duration patience, LongConsumer gap) {
    this.patience = patience;
    this.gap = gap;
  }

  private SideChannel channel(String name, String remedy) {
    SideChannel channel =
        new SideChannel(new SideChannel.Setup(name, remedy, "e2d-log", SPACE, patience), gap);
    channels.add(channel);
    return channel;
  }

  /** An appender that writes to a stream, which it never closes. */
  Appender<ILoggingEvent> to(OutputStream out, Encoder<ILoggingEvent> encoder, String remedy) {
    SideChannel channel = channel("the log", remedy);
    return new UnsynchronizedAppenderBase<>() {
      @Override
      protected void append(ILoggingEvent event) {
        byte[] line = encoder.encode(event);
        offer(channel, event, line.length + OVERHEAD, () -> out.write(line));
      }
    };
  }

  /** An appender that queues events for an appender from the user's logback configuration. */
  Appender<ILoggingEvent> to(Appender<ILoggingEvent> target) {
    SideChannel channel =
        channel("the log " + target.getName(), "check that appender of logback.xml");
    return new UnsynchronizedAppenderBase<>() {
      @Override
      protected void append(ILoggingEvent event) {
        // The target's pattern may show data that only this thread has, so capture it here.
        event.prepareForDeferredProcessing();
        long size =
            OVERHEAD_OF_EVENT
                + event.getCallerData().length * (long) OVERHEAD
                + String.valueOf(event.getFormattedMessage()).length()
                + String.valueOf(event.getKeyValuePairs()).length();
        offer(channel, event, size, () -> pass(event, target));
      }
    };
  }

  private static void pass(ILoggingEvent event, Appender<ILoggingEvent> target) throws IOException {
    target.doAppend(event);
    if (!target.isStarted()) {
      throw new IOException("its appender has stopped");
    }
  }

  /**
   * Queues a line. etcd's lines are dropped first, because they are also in etcd's own log file.
   */
  private static void offer(
      SideChannel channel, ILoggingEvent event, long size, SideChannel.Write write) {
    if (event.getLoggerName().equals("etcd")) {
      channel.offerMinor(size, write);
    } else {
      channel.offer(size, write);
    }
  }

  /** Returns a queued stream for text that is printed directly instead of logged. */
  PrintStream printer(OutputStream out, String name) {
    SideChannel channel = channel(name, "check the process that reads it");
    OutputStream queued =
        new OutputStream() {
          @Override
          public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
            channel.offer(length + OVERHEAD, () -> out.write(copy));
          }
        };
    return new PrintStream(queued, false, Charset.defaultCharset());
  }

  /** Waits until all lines are written or the limit expires; returns whether all were written. */
  boolean flush(Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    boolean all = true;
    for (SideChannel channel : channels) {
      all &= channel.flush(Duration.ofNanos(end - System.nanoTime()));
    }
    return all;
  }

  @Override
  public List<String> warnings() {
    return channels.stream().flatMap(channel -> channel.warnings().stream()).toList();
  }
}
