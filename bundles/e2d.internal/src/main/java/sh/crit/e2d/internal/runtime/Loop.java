package sh.crit.e2d.internal.runtime;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import sh.crit.e2d.common.process.JavaInstallation;

/**
 * Background work that is repeated in iterations, called turns, for as long as its OSGi bundle
 * runs. An exception in a turn never stops the loop, not even an {@link OutOfMemoryError}. A loop
 * that keeps failing, or whose turn is stalled, causes a warning in the status and fails the health
 * check {@code loops}. A turn that is stalled in a wait is interrupted, see {@link
 * #interruptStuck}.
 *
 * <p>A wait for a disk is not interrupted, because that would only close the file. A stalled loop
 * gets no second thread, because the first may still continue.
 *
 * <p><b>Lifecycle.</b> A loop is monitored until it is closed or no longer referenced.
 *
 * <p><b>Threading.</b> One turn runs at a time, on any thread. Everything else may be called from
 * any thread.
 *
 * <p><b>Errors.</b> Exceptions are logged, and not propagated.
 */
public final class Loop implements AutoCloseable {
  /** The stall timeout for short turns. */
  public static final Duration BRIEF = Duration.ofMinutes(1);

  /**
   * The stall timeout for turns whose duration grows with the database. Such turns need their own
   * timeouts, because a loop with this timeout or a longer one is never interrupted.
   */
  public static final Duration LASTING = Duration.ofHours(6);

  /** The stall timeout for turns that may take any time, such as a wait for the next connection. */
  public static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

  /**
   * The number of consecutive failures that counts as a problem. Fewer can happen while an OSGi
   * bundle is replaced, and the next turn then recovers.
   */
  private static final int FAILURES = 3;

  private static final long WITHOUT_MEMORY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int MAX_CAUSE = 200;

  /**
   * All loops of the process, because all OSGi bundles share this class. Guarded by its own lock.
   */
  private static final Set<Loop> ALL = Collections.newSetFromMap(new WeakHashMap<>());

  private final String name;
  private final long stallTimeoutNanos;
  private final BiConsumer<String, Throwable> log;
  private final AtomicBoolean woken = new AtomicBoolean();
  private volatile Thread turning;
  private volatile Thread repeating;
  private volatile long movedNanos;
  private volatile long loggedNanos;
  private volatile Failures failures;
  private boolean interrupted;
  private long suspectedNanos;
  private volatile boolean closed;

  /** A turn that chooses the pause after it. */
  public interface PacedTurn {
    /**
     * Does the work, and returns the pause before the next turn.
     *
     * @param woken whether {@link Loop#wake} was called since the last turn began
     */
    Duration take(boolean woken);
  }

  /** The number of consecutive failed turns, and the last error. */
  private record Failures(int count, String last) {}

  /**
   * Creates a loop that has no thread yet.
   *
   * @param name what the loop does, as the subject of a sentence: "the renewal of certificates"
   * @param patience the stall timeout: how long a turn may take without {@link #progress}
   * @param log receives errors, for example {@code LOG::error}
   */
  public Loop(String name, Duration patience, BiConsumer<String, Throwable> log) {
    this.name = name;
    this.stallTimeoutNanos = patience.toNanos();
    this.log = log;
    synchronized (ALL) {
      ALL.add(this);
    }
  }

  /** Does one turn on this thread, and returns whether it has succeeded. */
  public boolean turn(Runnable work) {
    progress();
    turning = Thread.currentThread();
    try {
      work.run();
      failures = null;
      return true;
    } catch (Throwable e) {
      failed(e);
      return false;
    } finally {
      endTurn();
    }
  }

  /** Does one turn on this thread, and returns its result, or {@code afterFailure} if it fails. */
  public <T> T turn(Supplier<T> work, T afterFailure) {
    progress();
    turning = Thread.currentThread();
    try {
      T result = work.get();
      failures = null;
      return result;
    } catch (Throwable e) {
      failed(e);
      return afterFailure;
    } finally {
      endTurn();
    }
  }

  /**
   * Runs the work on this thread as the only turn of a temporary loop, and returns whether it
   * succeeded.
   */
  public static boolean once(
      String name, Duration patience, BiConsumer<String, Throwable> log, Runnable work) {
    try (Loop loop = new Loop(name, patience, log)) {
      return loop.turn(work);
    }
  }

  /**
   * Clears an interrupt that was meant for the turn, so that it does not affect what the thread
   * does next.
   */
  private synchronized void endTurn() {
    turning = null;
    if (interrupted) {
      interrupted = false;
      Thread.interrupted();
    }
  }

  /** Reports that the current turn has made progress, which restarts the stall timeout. */
  public void progress() {
    movedNanos = System.nanoTime();
  }

  /**
   * Repeats turns on a daemon thread until {@link #close}.
   *
   * @param first the pause before the first turn
   * @param pause the pause after each turn
   * @return the thread, so that the caller can interrupt its last turn or wait for it
   */
  public Thread start(String threadName, Duration first, Duration pause, Runnable work) {
    return start(threadName, first, () -> pause, work);
  }

  /**
   * Repeats turns on a daemon thread, and asks the supplier for the pause after each successful
   * turn.
   */
  public Thread start(String threadName, Duration first, Supplier<Duration> pause, Runnable work) {
    Thread thread = new Thread(turns(first, pause, work), threadName);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  /** Repeats turns on this thread until {@link #close}. */
  public void repeat(Duration first, Duration pause, Runnable work) {
    turns(first, () -> pause, work).run();
  }

  /**
   * Repeats turns on this thread until {@link #close}. Each turn chooses the next pause.
   *
   * @param afterFailure the pause after a turn that has failed
   */
  public void repeat(Duration first, PacedTurn work, Duration afterFailure) {
    pacedTurns(first, work, afterFailure).run();
  }

  /**
   * Ends the current pause of a loop that has a thread. If called during a turn, it skips the next
   * pause.
   */
  public void wake() {
    woken.set(true);
    LockSupport.unpark(repeating);
  }

  private Runnable turns(Duration first, Supplier<Duration> pause, Runnable work) {
    PacedTurn each =
        early -> {
          work.run();
          return pause.get();
        };
    return pacedTurns(first, each, pause.get());
  }

  /** Returns the task that repeats the turns. It allocates no memory between turns. */
  private Runnable pacedTurns(Duration first, PacedTurn work, Duration afterFailure) {
    Supplier<Duration> each = () -> work.take(woken.getAndSet(false));
    return () -> {
      repeating = Thread.currentThread();
      Duration next = first;
      while (isOpenAfter(next)) {
        next = turn(each, afterFailure);
      }
    };
  }

  private boolean isOpenAfter(Duration pause) {
    long end = System.nanoTime() + pause.toNanos();
    do {
      // Clear an interrupt that the work has left behind, because only close() ends the loop.
      Thread.interrupted();
      if (closed || woken.get()) {
        break;
      }
      LockSupport.parkNanos(end - System.nanoTime());
    } while (end - System.nanoTime() > 0);
    return !closed;
  }

  /**
   * Repeats turns on a timer until {@link #close}, without a dedicated thread. Returns at once.
   *
   * @param timer runs a task after a delay, on shared threads or on a test's simulated clock
   * @param work does one turn, and returns the pause before the next
   * @param afterFailure the pause after a turn that has failed
   */
  public void repeatOn(
      BiConsumer<Duration, Runnable> timer,
      Duration first,
      Supplier<Duration> work,
      Duration afterFailure) {
    Runnable turns =
        new Runnable() {
          private Duration pause;
          private final Runnable scheduleNext = this::schedule;

          private void schedule() {
            timer.accept(pause, this);
          }

          @Override
          public void run() {
            if (!closed) {
              pause = turn(work, afterFailure);
              retryWhileOutOfMemory(scheduleNext);
            }
          }
        };
    timer.accept(first, turns);
  }

  /**
   * Schedules a task on a {@link #scheduler}, and retries while the heap is full.
   *
   * @return false if the pool has been shut down
   */
  public static boolean schedule(ScheduledExecutorService pool, Duration delay, Runnable task) {
    while (true) {
      try {
        var _ = pool.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return true;
      } catch (RejectedExecutionException e) {
        return false;
      } catch (OutOfMemoryError e) {
        LockSupport.parkNanos(WITHOUT_MEMORY_NANOS);
      }
    }
  }

  /**
   * Runs a step that a loop needs in order to continue, such as scheduling its next turn, and
   * retries it while the heap is full. Create the step in advance, because a capturing lambda needs
   * memory too.
   */
  public static void retryWhileOutOfMemory(Runnable step) {
    while (true) {
      try {
        step.run();
        return;
      } catch (OutOfMemoryError e) {
        LockSupport.parkNanos(WITHOUT_MEMORY_NANOS);
      }
    }
  }

  /**
   * Creates a pool of daemon threads for the turns of loops. While the heap is full, a standard JDK
   * pool loses its threads even between tasks, and then runs no queued task. This pool replaces
   * lost threads.
   */
  public static ScheduledThreadPoolExecutor scheduler(String threadName, int threads) {
    ScheduledThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(threads);
    Runnable replace = pool::prestartCoreThread;
    pool.setThreadFactory(worker -> {
      Thread thread = new Thread(worker, threadName);
      thread.setDaemon(true);
      thread.setUncaughtExceptionHandler((ended, e) -> retryWhileOutOfMemory(replace));
      return thread;
    });
    pool.prestartAllCoreThreads();
    return pool;
  }

  private void failed(Throwable e) {
    try {
      Failures before = failures;
      failures =
          new Failures(before == null ? 1 : before.count() + 1, JavaInstallation.describe(e));
      log.accept(
          name + " has failed; " + JavaInstallation.explain(e).orElse("it will be tried again"), e);
    } catch (Throwable withoutMemory) {
      // Logging has failed too, so the line is lost. If the cause persists, a later turn reports
      // it.
      LockSupport.parkNanos(WITHOUT_MEMORY_NANOS);
    }
  }

  /** One line for each loop of this process that is stalled or keeps failing. */
  public static List<String> problems() {
    return all().stream().flatMap(loop -> loop.problem().stream()).distinct().sorted().toList();
  }

  private static List<Loop> all() {
    synchronized (ALL) {
      return List.copyOf(ALL);
    }
  }

  /**
   * Interrupts each turn of this process that is stalled and waits for another thread, so that its
   * loop continues with the next turn. The core bundle calls this every few seconds.
   *
   * <p>A turn is interrupted only after two calls have found it stalled, because after a pause of
   * the whole machine every turn seems stalled. A thread that computes or waits for a disk is left
   * alone: an interrupt would not stop it, but would close its file.
   */
  public static void interruptStuck() {
    all().forEach(Loop::interruptIfStuck);
  }

  private void interruptIfStuck() {
    Thread thread = turning;
    long moved = movedNanos;
    if (thread != null && System.nanoTime() - moved > stallTimeoutNanos) {
      logStackTrace(thread, moved);
      if (stallTimeoutNanos < LASTING.toNanos()) {
        interrupt(thread, moved);
      }
    }
  }

  private synchronized void interrupt(Thread thread, long moved) {
    Thread.State state = thread.getState();
    boolean waits = state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
    if (waits && suspectedNanos == moved && movedNanos == moved && turning != null) {
      interrupted = true;
      thread.interrupt();
    }
    suspectedNanos = moved;
  }

  /** Returns a message if this loop is stalled or keeps failing. */
  public Optional<String> problem() {
    Thread thread = turning;
    long moved = movedNanos;
    Failures now = failures;
    String remedy =
        "; the log has the details; if this persists, run e2d detach and start e2d again, while etcd keeps serving";
    if (thread != null && System.nanoTime() - moved > stallTimeoutNanos) {
      logStackTrace(thread, moved);
      return Optional.of(name + " is stalled" + remedy);
    }
    if (now == null || now.count() < FAILURES) {
      return Optional.empty();
    }
    String cause = now.last().replaceAll("\\p{Cntrl}", " ");
    return Optional.of(
        name
            + " keeps failing with "
            + cause.substring(0, Math.min(cause.length(), MAX_CAUSE))
            + remedy);
  }

  /** Logs the thread's stack trace, once for each stall. */
  private void logStackTrace(Thread thread, long moved) {
    if (loggedNanos != moved) {
      loggedNanos = moved;
      Throwable place = new IllegalStateException("the thread " + thread.getName() + " is here");
      place.setStackTrace(thread.getStackTrace());
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - moved);
      log.accept(name + " has been stalled for " + seconds + " s", place);
    }
  }

  /** Stops the loop and its monitoring. A turn in progress is neither interrupted nor awaited. */
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(repeating);
    synchronized (ALL) {
      ALL.remove(this);
    }
  }
}
