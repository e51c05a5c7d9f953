package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Measures the age of one cluster's oldest write that is not backed up. etcd does not store when a
 * key was written, so this class counts from the last time at which the cluster was seen at a
 * revision that is now backed up. The result may thus be a few seconds too high, but never too low.
 * Times are monotonic, in nanoseconds. Not thread-safe.
 */
final class RpoTracker {
  private static final int MAX_SIGHTINGS = 1000;

  private record Sighting(long revision, long nanos) {}

  /** The revisions that are not backed up, in ascending order, and when each was last current. */
  private List<Sighting> waiting = new ArrayList<>();

  private OptionalLong firstSeen = OptionalLong.empty();
  private OptionalLong complete = OptionalLong.empty();
  private long backedUp;

  void saw(long revision, long nanos) {
    firstSeen = OptionalLong.of(firstSeen.orElse(nanos));
    if (!waiting.isEmpty() && revision <= waiting.getLast().revision()) {
      if (revision < waiting.getLast().revision() || nanos - waiting.getLast().nanos() < 0) {
        return;
      }
      waiting.removeLast();
    }
    waiting.add(new Sighting(revision, nanos));
    if (waiting.size() > MAX_SIGHTINGS) {
      List<Sighting> all = waiting;
      waiting =
          new ArrayList<>(
              IntStream.range(0, all.size()).filter(i -> i % 2 == 0).mapToObj(all::get).toList());
    }
    backedUp(backedUp);
  }

  void backedUp(long revision) {
    backedUp = Math.max(backedUp, revision);
    while (!waiting.isEmpty() && waiting.getFirst().revision() <= backedUp) {
      completeAt(waiting.removeFirst().nanos());
    }
  }

  /** Notes that the backups have all writes up to a time. */
  void completeAt(long nanos) {
    if (complete.isEmpty() || nanos - complete.getAsLong() > 0) {
      complete = OptionalLong.of(nanos);
    }
  }

  /** How long ago the backups were last known to be complete. */
  Optional<Duration> sinceComplete(long now) {
    return complete.stream().mapToObj(time -> Duration.ofNanos(now - time)).findAny();
  }

  /** Zero if all writes are backed up; empty if the oldest one may precede the first sighting. */
  Optional<Duration> rpo(long now) {
    return sinceComplete(now).map(age -> waiting.isEmpty() ? Duration.ZERO : age);
  }

  /** How long this tracker has itself seen writes wait for a backup. */
  Duration waited(long now) {
    Duration watched = Duration.ofNanos(now - firstSeen.orElse(now));
    return waiting.isEmpty()
        ? Duration.ZERO
        : sinceComplete(now).filter(age -> age.compareTo(watched) < 0).orElse(watched);
  }
}
