package sh.crit.e2d.db.internal.lock;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.internal.etcd.StreamBrokenException;

/**
 * Keeps a lease alive, and reports its loss. One thread renews the lease and another waits for its
 * expiry, so that a renewal that fails or hangs cannot delay the report.
 */
final class LockRenewer {
  private static final Logger LOGGER = LoggerFactory.getLogger(LockRenewer.class);

  /** The number of times that a lease is renewed within its time to live. */
  private static final int RENEWALS = 3;

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The timeout of one renewal: short enough to try another member in time, and long enough for a
   * busy member.
   */
  private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final String name;
  private final Duration timeToLive;
  private final long intervalNanos;
  private final Renewal renewal;
  private final Consumer<String> onLoss;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** The {@link System#nanoTime} until which the lease is valid. */
  private volatile long expiry;

  /** The first unexpected failure since the last renewal; null if there is none. */
  private volatile Throwable failure;

  /** One attempt to renew the lease. */
  interface Renewal {
    /** Returns the new time to live in seconds; 0 if the lease or its key no longer exists. */
    long renew(long timeoutMillis) throws StreamBrokenException, InterruptedException;
  }

  /**
   * Creates a renewer without starting it.
   *
   * @param onLoss receives the reason for the loss; either thread may call it
   */
  LockRenewer(String name, Duration timeToLive, Renewal renewal, Consumer<String> onLoss) {
    this.name = name;
    this.timeToLive = timeToLive;
    this.intervalNanos = timeToLive.toNanos() / RENEWALS;
    this.renewal = renewal;
    this.onLoss = onLoss;
  }

  /**
   * Starts to keep the lease alive.
   *
   * @param age the time since the lease was requested
   */
  void start(Duration age) {
    long requested = System.nanoTime() - age.toNanos();
    expiry = requested + timeToLive.toNanos();
    startThread("e2db-lock ", () -> awaitExpiry(requested + intervalNanos));
  }

  boolean isAlive() {
    return stopped.getCount() > 0 && nanosLeft() > 0;
  }

  void stop() {
    stopped.countDown();
  }

  private long nanosLeft() {
    return expiry - System.nanoTime();
  }

  private void startThread(String prefix, Runnable work) {
    Thread thread = new Thread(work, prefix + name);
    thread.setDaemon(true);
    thread.start();
  }

  private void awaitExpiry(long firstRenewal) {
    try {
      // Most locks are released before their first renewal, and need no second thread.
      if (stopped.await(firstRenewal - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        return;
      }
      startThread("e2db-lock-renewal ", this::renewUntilStopped);
      while (!stopped.await(nanosLeft(), TimeUnit.NANOSECONDS)) {
        if (nanosLeft() <= 0) {
          lose(reason(failure));
        }
      }
    } catch (InterruptedException e) {
      interrupted();
    } catch (RuntimeException | Error e) {
      // For example, the JVM cannot start another thread.
      lose(reason(e));
    }
  }

  private String reason(Throwable cause) {
    return cause == null
        ? "etcd has not answered for " + timeToLive.toSeconds() + " s"
        : "its lease cannot be renewed: " + cause;
  }

  private void renewUntilStopped() {
    try {
      long pause = 0;
      while (!stopped.await(pause, TimeUnit.NANOSECONDS) && isAlive()) {
        pause = tryToRenew() ? intervalNanos : RETRY_NANOS;
      }
    } catch (InterruptedException e) {
      interrupted();
    }
  }

  private boolean tryToRenew() throws InterruptedException {
    long requested = System.nanoTime();
    long timeout = Math.min(intervalNanos, ATTEMPT_NANOS);
    try {
      long seconds = renewal.renew(TimeUnit.NANOSECONDS.toMillis(timeout));
      if (seconds <= 0) {
        lose("its lease has expired, or its key was deleted");
      } else if (isAlive()) {
        expiry = requested + TimeUnit.SECONDS.toNanos(seconds);
        failure = null;
      }
      return true;
    } catch (StreamBrokenException e) {
      LOGGER.debug("{} is renewed at the next member: {}", name, e.getMessage());
    } catch (RuntimeException | Error e) {
      // Keep trying: the lease is still valid, and a failure such as a lack of memory may be
      // temporary.
      if (failure == null) {
        failure = e;
        LOGGER.warn("failed to renew the lease of {}; retrying until it expires", name, e);
      }
    }
    return false;
  }

  private void interrupted() {
    lose("its thread was interrupted");
    Thread.currentThread().interrupt();
  }

  private void lose(String reason) {
    stop();
    onLoss.accept(reason);
  }
}
