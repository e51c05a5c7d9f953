package sh.crit.e2d.keyspace.internal.deletions;

import java.time.Duration;

/**
 * Sums up deletions, in the same space for one key as for a million.
 *
 * @param prefix what the paths of all these keys begin with
 * @param first the first revision
 * @param from a time before that revision, in milliseconds since 1970
 * @param to a time after the last revision
 */
record DeletedKeys(String prefix, long count, long first, long last, long from, long to) {
  /** This many keys are a mass. */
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

  /** Also true if the clock was set back by that much, so that no deletion stays open for it. */
  boolean isOlderThan(Duration age, long now) {
    return Math.abs(now - to) > age.toMillis();
  }
}
