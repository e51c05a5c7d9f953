package sh.crit.e2d.etcd.internal.process;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;
import sh.crit.e2d.api.model.EtcdExit;

/**
 * Monitors one etcd process on a thread of its own: forwards its log, limits the size of the log
 * file, notices its end and explains it. The process does not depend on the monitor.
 */
final class ProcessMonitor {
  private static final Logger LOGGER = LoggerFactory.getLogger(ProcessMonitor.class);

  /** How often the log is read. */
  private static final Duration TICK = Duration.ofSeconds(1);

  /**
   * The logger has a short name, so that the level of etcd's log can be set separately from that of
   * this bundle.
   */
  private static final Logger ETCD = LoggerFactory.getLogger("etcd");

  private final ChildProcess process;
  private final LogFiles files;
  private final LogTail tail;
  private final Supplier<Optional<String>> fullDisk;
  private final ExitDiagnosis clues = new ExitDiagnosis();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread thread;
  private volatile boolean stopping;
  private volatile boolean abandoned;
  private boolean replaying;

  /**
   * Starts monitoring.
   *
   * @param process the process
   * @param fullDisk returns a message if no space is left on the disk
   * @param begin called once on the thread, first
   * @param runs called each second while the process runs
   * @param end called once on the thread when the process has ended, not after {@link #abandon}
   */
  ProcessMonitor(
      ChildProcess process,
      LogFiles files,
      Supplier<Optional<String>> fullDisk,
      Runnable begin,
      Runnable runs,
      Consumer<EtcdExit> end)
      throws IOException {
    this.process = process;
    this.fullDisk = fullDisk;
    this.files = files;
    this.replaying = process.adopted();
    this.tail =
        process.adopted() ? LogTail.ofLastPart(files.current()) : new LogTail(files.current(), 0);
    this.thread = new Thread(() -> follow(begin, runs, end), "e2d-etcd-" + process.pid());
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  ChildProcess process() {
    return process;
  }

  /** Marks a later end of the process as requested. */
  void markStopping() {
    stopping = true;
  }

  /** Waits until the end was noticed and reported; returns whether it was. */
  boolean awaitEnd(Duration timeout) throws InterruptedException {
    return ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Stops monitoring within a tick, and leaves the process running. */
  void abandon() throws InterruptedException {
    // No interrupt: it would close the log file in the middle of a read.
    abandoned = true;
    thread.join(TICK.multipliedBy(2).toMillis());
  }

  private void follow(Runnable begin, Runnable runs, Consumer<EtcdExit> end) {
    begin.run();
    if (replaying) {
      // An earlier appliance has forwarded these lines; they are only read to explain the end.
      drain();
      replaying = false;
    }
    try {
      while (!process.awaitEnd(TICK)) {
        if (abandoned) {
          return;
        }
        look();
        runs.run();
      }
    } catch (InterruptedException e) {
      LOGGER.atWarn().addKeyValue("pid", process.pid()).log("no longer monitoring etcd");
      return;
    }
    // The file is only complete now that the process has ended.
    look();
    tail.finish(this::take);
    end.accept(clues.conclude(process.exitCode(), stopping, fullDisk));
    ended.countDown();
  }

  private void look() {
    try {
      drain();
      files.bound(tail, this::drain);
    } catch (IOException e) {
      LOGGER
          .atWarn()
          .addKeyValue("file", files.current())
          .addKeyValue("error", e)
          .log("cannot keep etcd's log within its limit");
    }
  }

  private void drain() {
    try {
      tail.drain(this::take);
    } catch (IOException e) {
      LOGGER
          .atWarn()
          .addKeyValue("file", files.current())
          .addKeyValue("error", e)
          .log("cannot read etcd's log");
    }
  }

  private void take(String text) {
    LogLine line = LogLine.parse(text);
    clues.accept(line);
    if (!replaying) {
      forward(line);
    }
  }

  /** Forwards a line of etcd's log to the appliance's log. */
  private void forward(LogLine line) {
    if (line.message().isBlank()) {
      return;
    }
    LoggingEventBuilder event = at(isAboutOurDirectory(line) ? LogLine.Level.DEBUG : line.level());
    event = event.addKeyValue("member", process.memberName());
    for (var field : line.fields().entrySet()) {
      event = event.addKeyValue(field.getKey(), field.getValue());
    }
    event.log(line.message());
  }

  /**
   * At each start etcd warns that it does not know the directory that the appliance keeps there.
   */
  private static boolean isAboutOurDirectory(LogLine line) {
    return line.message().startsWith("found invalid file") && line.field("filename").equals("e2d");
  }

  private static LoggingEventBuilder at(LogLine.Level level) {
    return switch (level) {
      case DEBUG -> ETCD.atDebug();
      case INFO -> ETCD.atInfo();
      case WARN, RAW -> ETCD.atWarn();
      case ERROR, FATAL -> ETCD.atError();
    };
  }
}
