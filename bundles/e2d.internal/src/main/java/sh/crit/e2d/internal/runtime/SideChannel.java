package sh.crit.e2d.internal.runtime;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.notice.WarningSource;

/**
 * Writes nonessential lines, such as e2d's log, in order and on a dedicated thread. A caller that
 * offers a line never waits for a pipe or a disk. Lines that do not fit in memory or cannot be
 * written are dropped, counted and reported.
 *
 * <p>Logback's asynchronous appender is unsuitable, because it limits lines instead of bytes, and
 * does not count what it drops. A blocked log fails no health check, because it often affects all
 * nodes at once.
 *
 * <p><b>Lifecycle.</b> The thread starts on demand, and exits after a minute without lines.
 *
 * <p><b>Threading.</b> May be called from any thread.
 *
 * <p><b>Errors.</b> Write errors become warnings, and are not thrown.
 *
 * <p>The channel for e2d's log holds up to 2 MiB of lines in memory. etcd's lines are dropped
 * first, because they are also in etcd.log.
 */
public final class SideChannel implements WarningSource {
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** How long the warning about dropped lines remains after the last drop. */
  private static final long REPORTED_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Setup setup;
  private final LongConsumer gap;

  /** The queued lines. The first one is being written. */
  private final Deque<Line> lines = new ArrayDeque<>();

  private long bytes;
  private boolean hasThread;
  private long movedNanos;
  private long dropped;
  private long droppedNanos;
  private long unreportedDrops;
  private String failure = "";

  /**
   * The description and the limits of a channel.
   *
   * @param name what is written, as the subject of a sentence: "the log"
   * @param remedy what an operator can do if writing is blocked or fails
   * @param thread the name of the channel's thread
   * @param space how many bytes may wait in memory
   * @param patience how long a write may take before it counts as blocked
   */
  public record Setup(String name, String remedy, String thread, long space, Duration patience) {}

  /** Writes one line, and may block. */
  @FunctionalInterface
  public interface Write {
    /** Writes the line. */
    void run() throws IOException;
  }

  private record Line(Write write, long bytes) {}

  /**
   * Creates an empty channel.
   *
   * @param gap called on the channel's thread when writing works again, with the number of lines
   *     that were dropped since its last call
   */
  public SideChannel(Setup setup, LongConsumer gap) {
    this.setup = setup;
    this.gap = gap;
  }

  /**
   * Queues a line, or drops it if the buffer is full. Returns at once.
   *
   * @param size the approximate size of the line in memory, in bytes
   */
  public void offer(long size, Write write) {
    offer(size, setup.space(), write);
  }

  /** Offers a low-priority line, which is dropped if the buffer would be more than half full. */
  public void offerMinor(long size, Write write) {
    offer(size, setup.space() / 2, write);
  }

  private synchronized void offer(long size, long space, Write write) {
    if (lines.isEmpty()) {
      movedNanos = System.nanoTime();
    } else if (bytes + size > space) {
      drop();
      return;
    }
    lines.addLast(new Line(write, size));
    bytes += size;
    notifyAll();
    if (!hasThread) {
      startThread();
    }
  }

  private void startThread() {
    try {
      Thread thread = new Thread(() -> Loop.retryWhileOutOfMemory(this::writeAll), setup.thread());
      thread.setDaemon(true);
      thread.start();
      hasThread = true;
    } catch (OutOfMemoryError e) {
      // Starting the thread is tried again when the next line is offered.
      failure = "no thread can be started";
    }
  }

  private void drop() {
    dropped++;
    unreportedDrops++;
    droppedNanos = System.nanoTime();
  }

  private void writeAll() {
    for (Line line = next(); line != null; line = next()) {
      String problem = attempt(line.write());
      long missing = problem.isEmpty() ? takeGap() : 0;
      if (missing > 0) {
        attempt(() -> gap.accept(missing));
      }
      written(problem);
    }
  }

  private static String attempt(Write write) {
    try {
      write.run();
      return "";
    } catch (IOException e) {
      return e.getMessage() == null ? e.toString() : e.getMessage();
    } catch (RuntimeException | Error e) {
      return JavaInstallation.describe(e);
    }
  }

  /** Waits for the next line. Returns null when the thread should exit. */
  private synchronized Line next() {
    long end = System.nanoTime() + IDLE_NANOS;
    try {
      while (lines.isEmpty() && end - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
    } catch (InterruptedException e) {
      // If no lines are queued, the thread exits, and the next line starts a new thread.
      movedNanos = System.nanoTime();
    }
    hasThread = !lines.isEmpty();
    return lines.peekFirst();
  }

  /**
   * Returns the number of dropped lines to report now. Lines are dropped at the tail of the queue,
   * so the gap is reported only after the queued lines were written.
   */
  private synchronized long takeGap() {
    long missing = lines.size() == 1 ? unreportedDrops : 0;
    unreportedDrops -= missing;
    return missing;
  }

  private synchronized void written(String problem) {
    bytes -= lines.removeFirst().bytes();
    movedNanos = System.nanoTime();
    failure = problem;
    if (!problem.isEmpty()) {
      drop();
    }
    notifyAll();
  }

  /** Waits until all lines are written, but no longer than the limit; returns whether they are. */
  public synchronized boolean flush(Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    try {
      while (!lines.isEmpty() && !isBlocked() && end - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return lines.isEmpty();
  }

  private boolean isBlocked() {
    return !lines.isEmpty() && System.nanoTime() - movedNanos > setup.patience().toNanos();
  }

  @Override
  public synchronized List<String> warnings() {
    boolean recent = dropped > 0 && System.nanoTime() - droppedNanos < REPORTED_NANOS;
    List<String> parts = new ArrayList<>();
    if (isBlocked()) {
      parts.add(setup.name() + " is blocked");
    } else if (recent) {
      parts.add(
          setup.name() + (failure.isEmpty() ? " has a gap" : " cannot be written: " + failure));
    } else {
      return List.of();
    }
    if (dropped > 0) {
      parts.add(HumanText.count(dropped, "line was", "lines were") + " dropped");
    }
    parts.add(setup.remedy());
    return List.of(String.join("; ", parts));
  }
}
