package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Measures the age of one cluster's oldest write that is not backed up. etcd does not store when a
 * key was written, so this class counts from the last time at which the cluster was seen at a
 * revision that the backups reach. The result may thus be a few seconds too high, but never too
 * low. Times are monotonic, in nanoseconds. Not thread-safe.
 */
final class RpoTracker {
  private static final int MAX_SIGHTINGS = 1000;

  /** When each revision was last seen to be current. */
  private final NavigableMap<Long, Long> sightings = new TreeMap<>();

  private OptionalLong firstSeen = OptionalLong.empty();
  private long reached;

  /** Notes this node's own reading. A higher revision from before it has been rolled back. */
  void saw(long revision, long nanos) {
    firstSeen = OptionalLong.of(firstSeen.orElse(nanos));
    sightings.tailMap(revision, false).values().removeIf(then -> nanos - then > 0);
    heard(revision, nanos);
  }

  /** Notes a reading of any node. */
  void heard(long revision, long nanos) {
    sightings.merge(revision, nanos, (old, fresh) -> fresh - old > 0 ? fresh : old);
    if (sightings.size() > MAX_SIGHTINGS) {
      lastCovered(reached).ifPresent(last -> sightings.headMap(last.getKey()).clear());
      List<Long> revisions = List.copyOf(sightings.keySet());
      for (int i = 1; revisions.size() > MAX_SIGHTINGS / 2 && i < revisions.size() - 1; i += 2) {
        sightings.remove(revisions.get(i));
      }
    }
  }

  /** The last sighting that the backups reach: its revision, and its time. */
  Optional<Map.Entry<Long, Long>> lastCovered(long reach) {
    return Optional.ofNullable(sightings.floorEntry(reach));
  }

  /** Zero if all writes are backed up; empty if the oldest one may precede the first sighting. */
  Optional<Duration> rpo(long reach, long now) {
    reached = reach;
    return lastCovered(reach)
        .map(last -> lacks(reach) ? Duration.ofNanos(now - last.getValue()) : Duration.ZERO);
  }

  /** How long this node has itself seen writes wait for a backup. */
  Duration waited(long reach, long now) {
    Duration watched = Duration.ofNanos(lacks(reach) ? now - firstSeen.orElse(now) : 0);
    return rpo(reach, now).filter(age -> age.compareTo(watched) < 0).orElse(watched);
  }

  private boolean lacks(long reach) {
    return sightings.higherKey(reach) != null;
  }
}
