package sh.crit.e2d.snapshot.internal.make;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.Timeline;
import sh.crit.e2d.snapshot.internal.catalog.WrongTimes;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Decides the timeline of the next backup, and so whether restores use it. The backups of a cluster
 * without a claim on the store are kept beside the others.
 *
 * <p>A cluster's timeline also becomes current if the cluster was restored from this store, or if
 * its data was rolled back to a state before its last backup, or may have been in a recovery. While
 * two clusters share a store, each makes a backup at least every 12 hours, unless its interval is
 * longer, so that neither seems silent.
 */
final class NextTimeline {
  /** A cluster without a backup for this time is assumed to be gone. */
  private static final Duration SILENCE = Duration.ofDays(1);

  /** How far the clocks of two machines may differ. */
  private static final Duration CLOCKS = Duration.ofMinutes(10);

  private NextTimeline() {}

  /**
   * Returns the timeline.
   *
   * @param marker finds out from which backup the cluster was restored
   * @param now the state of the cluster
   * @param wentBack whether it continues from older data than was backed up
   * @param ordered whether the operator wants restores to use it
   */
  static Timeline of(
      Failures.Attempt<Optional<RestoreMarker>> marker,
      Listing listing,
      Origin now,
      boolean wentBack,
      boolean ordered,
      Instant at)
      throws E2dException {
    Optional<Entry> newest = listing.newest();
    if (newest.isEmpty()) {
      // The cluster that this one is a copy of may still live, and claim the store.
      return Timeline.first(marker.run().map(RestoreMarker::former).orElse(0L));
    }
    Timeline current = newest.get().origin().timeline();
    Optional<Entry> own = listing.newestOf(now.clusterId());
    Optional<Timeline> held =
        own.map(e -> e.origin().timeline())
            .filter(t -> !t.beside() && t.number() >= current.number());
    if (held.isPresent()) {
      boolean begins =
          wentBack || !held.get().isWritten() || now.hasJumpedSince(own.get().origin());
      return begins ? held.get().next(held.get().follows()) : held.get();
    }
    if (marker.run().filter(m -> wasRestoredFrom(listing, newest.get(), now, m, at)).isPresent()) {
      return current.next(newest.get().origin().clusterId());
    }
    if (ordered || current.beside() || takesOver(listing, newest.get(), now, at)) {
      return current.next(0);
    }
    return own.map(e -> e.origin().timeline()).filter(Timeline::beside).orElse(current.asBeside());
  }

  private static boolean takesOver(Listing listing, Entry newest, Origin now, Instant at) {
    return newest.origin().clusterId() == 0
        || listing.isReplacedByCopyOf(now.clusterId())
        || isAlone(listing, newest, now, at);
  }

  /**
   * Whether only this cluster still makes backups. A time in the future comes from a wrong clock.
   */
  private static boolean isAlone(Listing listing, Entry newest, Origin now, Instant at) {
    Instant since = at.minus(SILENCE);
    return (newest.time().isBefore(since) || newest.time().isAfter(at))
        && listing.entries().stream()
            .anyMatch(e -> e.origin().clusterId() == now.clusterId() && e.time().isBefore(since));
  }

  /**
   * Whether this cluster replaces the one of the newest backup. If the latter made backups after
   * the restore, it still exists, and this one is a copy. If each node has its own store, the
   * restored backup may be missing here. Times and revisions justify one takeover only: a cluster
   * that has taken the store back lives.
   */
  private static boolean wasRestoredFrom(
      Listing listing, Entry newest, Origin now, RestoreMarker marker, Instant at) {
    if (HexId.format(newest.origin().clusterId()).equals(marker.instead())
        || marker.base().equals(newest.id())) {
      return true;
    }
    if (listing.entries().stream()
        .map(Entry::origin)
        .anyMatch(o -> o.clusterId() == now.clusterId() && o.timeline().follows() != 0)) {
      return false;
    }
    if (WrongTimes.isAhead(newest.time(), at)) {
      // A time in the future does not show that the other cluster has outlived the restore.
      return listing.entry(marker.base()).isPresent()
          || marker.former() == newest.origin().clusterId();
    }
    boolean reached = marker.reaches(listing, newest.origin().revision());
    return marker
        .restored()
        .map(time -> !newest.time().isAfter(reached ? time.plus(CLOCKS) : time))
        .orElse(reached);
  }
}
