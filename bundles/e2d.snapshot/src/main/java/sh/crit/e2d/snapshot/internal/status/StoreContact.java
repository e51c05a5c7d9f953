package sh.crit.e2d.snapshot.internal.status;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Whether the store can be read. Every node reads the owner record every few seconds, and lists the
 * backups if that record has changed or is gone. An unusable store thus shows without further
 * requests, even on a follower or in an idle cluster. Thread-safe.
 */
public final class StoreContact {
  /** How long reads may fail. A single failure is not reported. */
  private static final Duration FAILING = Duration.ofSeconds(12);

  private static final Duration HANGING = Duration.ofSeconds(25);

  private final String url;
  private final InstantSource clock;
  private final Runnable outdated;

  /** When the first read since the last successful one has begun. */
  private Optional<Instant> begun = Optional.empty();

  private Optional<String> failure = Optional.empty();
  private boolean lists;

  /**
   * @param outdated called if the backups that the status knows may be outdated
   */
  StoreContact(String url, InstantSource clock, Runnable outdated) {
    this.url = url;
    this.clock = clock;
    this.outdated = outdated;
  }

  public synchronized void begin() {
    begun = begun.or(() -> Optional.of(clock.instant()));
    lists = false;
  }

  /** Notes that the store has answered with the record. A listing may rightly take long. */
  public synchronized void lists() {
    lists = true;
  }

  /** Ignores a failure after a successful read, which is not the store's. */
  public synchronized void failed(String why) {
    failure = begun.map(any -> why);
  }

  /**
   * Notes a successful read.
   *
   * @param changed whether the store has another owner than at the last read, or has lost it
   */
  public synchronized void succeeded(boolean changed) {
    if (changed || failure.isPresent() || isOver(HANGING)) {
      outdated.run();
    }
    begun = Optional.empty();
    failure = Optional.empty();
  }

  synchronized String problem() {
    return failure
        .filter(any -> isOver(FAILING))
        .orElse(!lists && isOver(HANGING) ? url + " does not answer" : "");
  }

  private boolean isOver(Duration time) {
    return begun.filter(clock.instant().minus(time)::isAfter).isPresent();
  }
}
