package sh.crit.e2d.keyspace.internal.deletions;

import java.time.Duration;

/**
 * A summary of deletions, whose size does not depend on the number of keys.
 *
 * @param prefix the common prefix of the keys' paths
 * @param first the first revision
 * @param from a time before that revision, in milliseconds since 1970
 * @param to a time after the last revision
 */
record DeletedKeys(String prefix, long count, long first, long last, long from, long to) {
  /** The number of keys from which a deletion counts as a mass deletion. */
  static final int MANY = 100;

  /** A longer pause ends a deletion. */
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
   * much, so that a clock change cannot keep a deletion open.
   */
  boolean isOlderThan(Duration age, long now) {
    return Math.abs(now - to) > age.toMillis();
  }
}
