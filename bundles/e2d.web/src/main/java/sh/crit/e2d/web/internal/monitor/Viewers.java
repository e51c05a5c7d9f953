package sh.crit.e2d.web.internal.monitor;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The open status pages. All receive the same JSON overview, which is rendered once. Thread-safe.
 *
 * <p>A node serves up to 64 pages.
 */
public final class Viewers {
  /** The maximum number of open pages. Each occupies a server thread. */
  public static final int MAX = 64;

  private final Runnable onFirst;
  private int count;
  private String latest = "";

  Viewers(Runnable onFirst) {
    this.onFirst = onFirst;
  }

  /** Registers an open page until {@link #leave}; returns false if too many are open. */
  public synchronized boolean enter() {
    if (count == MAX) {
      return false;
    }
    if (count++ == 0) {
      latest = "";
      onFirst.run();
    }
    return true;
  }

  public synchronized void leave() {
    count--;
  }

  synchronized boolean any() {
    return count > 0;
  }

  synchronized void publish(String json) {
    if (!json.equals(latest)) {
      latest = json;
      notifyAll();
    }
  }

  /**
   * Waits for a new overview.
   *
   * @param shown the overview that the page has; empty for none
   * @return empty if no other overview arrives in time
   */
  public synchronized Optional<String> next(String shown, Duration timeout)
      throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    while (latest.equals(shown) && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    return latest.equals(shown) ? Optional.empty() : Optional.of(latest);
  }
}
