package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.spi.storage.Store;

/**
 * Allows one backup at a time on this node, and none while old ones are deleted. Others wait while
 * it makes progress, so that a hanging store does not block all later backups and the orders that
 * begin with one.
 */
final class BackupLock {
  /** The longest time without progress. */
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final long LOOK_MILLIS = 200;

  private final ReentrantLock lock = new ReentrantLock();
  private final KnownStore known;
  private final Timing clock;
  private volatile String words = "";
  private volatile Duration heard = Duration.ZERO;

  BackupLock(KnownStore known, Timing clock) {
    this.known = known;
    this.clock = clock;
  }

  /** Work on the open store under the lock, which reports its progress. */
  interface Work<T> {
    T run(Catalog catalog, Consumer<String> progress) throws E2dException;
  }

  /**
   * Does the work when no other work is running.
   *
   * @throws E2dException REFUSED_FOR_NOW when other work is running and makes no progress
   */
  <T> T take(Consumer<String> progress, Work<T> work) throws E2dException {
    await(progress);
    try {
      String since = "since " + clock.instant().truncatedTo(ChronoUnit.SECONDS);
      words = since;
      heard(Duration.ZERO);
      Consumer<String> lines =
          line -> {
            words = since + " (" + line + ")";
            heard(Duration.ZERO);
            progress.accept(line);
          };
      try (Store store = new ProgressStore(known.stores().open(known.url()), this::heard)) {
        return work.run(new Catalog(store, known.cache()), lines);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Records progress.
   *
   * @param silence how long the next progress may take, in addition to {@link #TIMEOUT}
   */
  private void heard(Duration silence) {
    heard = clock.elapsed().plus(silence);
  }

  /** Whether work is running and makes progress. */
  boolean isProgressing() {
    return lock.isLocked() && !silent();
  }

  private boolean silent() {
    return clock.elapsed().minus(heard).compareTo(TIMEOUT) > 0;
  }

  private void await(Consumer<String> progress) throws E2dException {
    try {
      if (lock.tryLock()) {
        return;
      }
      progress.accept("waiting for another backup, which has been running " + words);
      while (!lock.tryLock(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
        if (silent()) {
          throw stuck();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dException(
          ErrorCode.CANCELLED,
          "snapshot",
          known.url(),
          "interrupted while another backup was being made",
          e);
    }
  }

  private E2dException stuck() {
    return new E2dException(
        ErrorCode.REFUSED_FOR_NOW,
        "snapshot",
        known.url(),
        ("%s: another backup has been running %s, without progress for %s min; check whether"
                + " the store hangs")
            .formatted(known.url(), words, TIMEOUT.toMinutes()));
  }
}
