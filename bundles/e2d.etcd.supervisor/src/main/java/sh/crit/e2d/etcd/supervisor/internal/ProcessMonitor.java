package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;
import sh.crit.e2d.etcd.internal.binary.ExitDiagnosis;
import sh.crit.e2d.etcd.internal.binary.LogLine;
import sh.crit.e2d.etcd.internal.binary.LogTail;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Monitors one etcd process. One thread detects the exit and diagnoses its reason. A separate
 * thread forwards etcd's log and limits the size of the log file, so that a hanging disk cannot
 * delay the detection. etcd keeps running without the monitor.
 */
final class ProcessMonitor {
  private static final Logger LOGGER = LoggerFactory.getLogger(ProcessMonitor.class);

  /** How often the log is read. */
  private static final Duration TICK = Duration.ofSeconds(1);

  /**
   * After etcd's exit, how long to wait for the next log line to be read. When this time is up, the
   * exit is reported without the remaining lines.
   */
  private static final Duration LAST_LINES = Duration.ofSeconds(5);

  /**
   * The logger for etcd's own lines. It has a separate, short name, so that its level can be set
   * independently of e2d's loggers.
   */
  private static final Logger ETCD = LoggerFactory.getLogger("etcd");

  /**
   * Characters to remove from log fields, which may contain text from any client, such as the
   * server name of a rejected connection.
   */
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

  /** The errors that etcd logs when its own shutdown closes its ports. */
  private static final Pattern CLOSED_PORT =
      Pattern.compile("(?i)(mux|http): server closed|accept .*: use of closed network connection");

  private final ChildProcess process;
  private final LogFiles files;
  private final LogTail tail;
  private final Consumer<LogLine> logged;
  private final Supplier<Optional<String>> fullDisk;
  private final ExitDiagnosis clues = new ExitDiagnosis();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Loop watching = new Loop("the supervision of etcd", Loop.BRIEF, LOGGER::error);
  private final Loop reading = new Loop("the etcd log reader", Loop.BRIEF, LOGGER::error);
  private final Thread thread;
  private final Thread reader;
  private volatile boolean exited;
  private final AtomicLong lines = new AtomicLong();
  private volatile boolean stopping;
  private volatile boolean aborting;
  private volatile boolean abandoned;
  private boolean replaying;

  /**
   * Whether etcd is starting. The 60 or so routine lines that it logs before it serves are
   * forwarded only at DEBUG.
   */
  private boolean starting;

  private boolean serving;

  /**
   * Prepares the monitoring threads, which {@code start} then starts.
   *
   * @param process the etcd process
   * @param logged receives each new line of the log, on the thread that reads the log
   * @param fullDisk returns a message if no space is left on the disk
   * @param begin called once, when the monitoring thread starts
   * @param runs called each second while the process runs, on the thread that reads the log
   * @param end called on the monitoring thread when the process has exited, and again if the call
   *     fails; never called after {@link #abandon}
   */
  ProcessMonitor(
      ChildProcess process,
      LogFiles files,
      Consumer<LogLine> logged,
      Supplier<Optional<String>> fullDisk,
      Runnable begin,
      Runnable runs,
      Consumer<EtcdExit> end)
      throws IOException {
    this.process = process;
    this.fullDisk = fullDisk;
    this.files = files;
    this.logged = logged;
    this.replaying = process.adopted();
    this.starting = !process.adopted();
    this.tail =
        process.adopted() ? LogTail.ofLastPart(files.current()) : new LogTail(files.current(), 0);
    this.thread = new Thread(() -> follow(begin, end), "e2d-etcd-" + process.pid());
    thread.setDaemon(true);
    this.reader = new Thread(() -> read(runs), "e2d-etcd-log");
    reader.setDaemon(true);
  }

  void start() {
    reader.start();
    thread.start();
  }

  ChildProcess process() {
    return process;
  }

  /** Records that e2d is stopping etcd, so that the exit is not reported as a failure. */
  void markStopping() {
    stopping = true;
  }

  /**
   * Records that e2d is aborting etcd, so that the exit is not reported as a failure. The resulting
   * stack dump stays in etcd's log file and is not forwarded.
   */
  void markAborting() {
    stopping = true;
    aborting = true;
  }

  /** Waits until the exit has been detected and reported; returns whether it was. */
  boolean awaitEnd(Duration timeout) throws InterruptedException {
    return ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Stops monitoring within about a second, and leaves the process running. */
  void abandon() throws InterruptedException {
    // Do not interrupt the reader, because that would close the log file in the middle of a read.
    abandoned = true;
    LockSupport.unpark(reader);
    thread.join(TICK.multipliedBy(2).toMillis());
    reader.join(TICK.toMillis());
  }

  private void follow(Runnable begin, Consumer<EtcdExit> end) {
    try (watching) {
      Runnable turn = () -> reportEnd(end);
      watching.turn(begin);
      while (!abandoned && ended.getCount() > 0) {
        if (!watching.turn(turn)) {
          LockSupport.parkNanos(TICK.toNanos());
        }
      }
    }
  }

  /** Waits up to a second for the process to exit, and reports the exit if it does. */
  private void reportEnd(Consumer<EtcdExit> end) {
    try {
      if (!process.awaitEnd(TICK)) {
        return;
      }
      if (!exited) {
        exited = true;
        awaitLastLines();
      }
    } catch (InterruptedException e) {
      LOGGER.debug("interrupted; etcd is monitored until it ends or is abandoned", e);
      return;
    }
    EtcdExit exit;
    synchronized (clues) {
      exit = clues.conclude(process.exitCode(), stopping, fullDisk);
    }
    end.accept(exit);
    ended.countDown();
  }

  private void awaitLastLines() throws InterruptedException {
    LockSupport.unpark(reader);
    long before;
    do {
      watching.progress();
      before = lines.get();
      reader.join(LAST_LINES.toMillis());
    } while (reader.isAlive() && before != lines.get());
  }

  private void read(Runnable runs) {
    try (reading) {
      Runnable turn =
          () -> {
            drainAndRotate();
            if (!exited) {
              runs.run();
            }
          };
      if (replaying) {
        // An earlier e2d process has already forwarded the existing lines. Read them only to
        // diagnose an exit.
        reading.turn(this::drain);
        replaying = false;
      }
      for (pause(); !exited && !abandoned; pause()) {
        reading.turn(turn);
      }
      // Read the last lines, because the file is complete only after the exit. Skip this if the
      // exit has already been reported, because the file may then belong to the next etcd.
      if (exited && ended.getCount() > 0) {
        reading.turn(turn);
        reading.turn(() -> tail.finish(this::take));
      }
    }
  }

  private void pause() {
    if (!exited && !abandoned) {
      LockSupport.parkNanos(TICK.toNanos());
    }
  }

  private void drainAndRotate() {
    try {
      drain();
      if (ended.getCount() > 0 && !aborting) {
        files.bound(tail, this::drain);
      }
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
      // End the startup phase only after the whole batch of lines, because etcd writes its last
      // routine lines together with "serving client traffic".
      starting = starting && !serving;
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
    synchronized (clues) {
      clues.accept(line);
    }
    lines.incrementAndGet();
    reading.progress();
    if (!replaying && !(aborting && line.level() == LogLine.Level.RAW)) {
      logged.accept(line);
      forward(line);
    }
  }

  /** Forwards a line of etcd's log to e2d's log. */
  private void forward(LogLine line) {
    if (line.message().isBlank()) {
      return;
    }
    boolean serves = line.message().startsWith("serving client traffic");
    serving = serving || serves;
    boolean routine = starting && !serves && line.level() == LogLine.Level.INFO;
    boolean expected =
        routine
            || isAboutOurDirectory(line)
            || (stopping && CLOSED_PORT.matcher(line.field("error")).matches());
    LoggingEventBuilder event = at(expected ? LogLine.Level.DEBUG : line.level());
    event = event.addKeyValue("member", process.memberName());
    for (var field : line.fields().entrySet()) {
      event =
          event.addKeyValue(field.getKey(), UNPRINTABLE.matcher(field.getValue()).replaceAll(" "));
    }
    event.log(line.message());
  }

  /**
   * Whether a line is etcd's startup warning about the unknown directory that e2d keeps in the data
   * directory.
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
