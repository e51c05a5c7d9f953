package sh.crit.e2d.keyspace.internal.deletions;

import java.time.Duration;

/**
 * A summary of deleted keys. Its size does not depend on their number.
 *
 * @param prefix the common prefix of the keys
 * @param first the revision of the first deletion
 * @param from a time before the first deletion, in milliseconds since 1970
 * @param to a time after the last deletion
 */
record DeletedKeys(String prefix, long count, long first, long last, long from, long to) {
  /**
   * The number of deleted keys from which a deletion can count as a mass deletion. {@link
   * Teardowns} has its own, lower threshold.
   */
  static final int MANY = 100;

  /** A mass deletion is considered finished when it has paused for longer than this. */
  static final Duration PAUSE = Duration.ofSeconds(30);

  DeletedKeys plus(DeletedKeys later) {
    return new DeletedKeys(
        KeyPaths.common(prefix, later.prefix),
        count + later.count,
        first,
        later.last,
        from,
        later.to);
  }

  /**
   * Whether the last deletion is older than this age. Also true if the clock was set back by that
   * much, so that a clock change cannot keep a mass deletion from being considered finished.
   */
  boolean isOlderThan(Duration age, long now) {
    return Math.abs(now - to) > age.toMillis();
  }
}
