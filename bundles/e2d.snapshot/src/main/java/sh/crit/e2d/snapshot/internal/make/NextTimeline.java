package sh.crit.e2d.snapshot.internal.make;

import java.util.Comparator;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.Timeline;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.owner.StoreOwner;

/**
 * Chooses the timeline of a backup that does not continue its cluster's last backup. A timeline is
 * a numbered sequence of backups that continue each other.
 */
final class NextTimeline {
  private NextTimeline() {}

  /**
   * Returns a new timeline, which restores will use.
   *
   * @param ordered whether the cluster took over the store by an operator's command, and not by a
   *     restore
   */
  static Timeline begin(Listing listing, Origin now, boolean ordered, StoreOwner.Marker marker)
      throws E2dException {
    if (listing.entries().isEmpty()) {
      // Record the cluster that this one was restored from, because that cluster may still be
      // running and claim the store.
      return Timeline.first(marker.run().map(RestoreMarker::previous).orElse(0L));
    }
    Origin previous = listing.head().map(Entry::origin).orElse(Origin.UNKNOWN);
    long follows = previous.timeline().follows();
    if (previous.clusterId() != now.clusterId()) {
      follows = !ordered && listing.headOf(now.clusterId()).isEmpty() ? previous.clusterId() : 0;
    }
    return listing.entries().stream()
        .map(e -> e.origin().timeline())
        .max(Comparator.comparingLong(Timeline::number))
        .orElseThrow()
        .next(follows);
  }

  /**
   * Returns a diverged timeline, which no restore uses automatically.
   *
   * @param rolledBack whether the cluster has been rolled back since its own last backup, so that
   *     it cannot continue an existing diverged timeline
   */
  static Timeline diverged(Listing listing, Origin now, boolean rolledBack) {

    Optional<Timeline> own = listing.headOf(now.clusterId()).map(e -> e.origin().timeline());
    // Clones of a cluster share its ID, so only the timeline number distinguishes their backups.
    long number =
        listing.entries().stream()
            .map(Entry::origin)
            .filter(other -> other.clusterId() == now.clusterId() && other.timeline().diverged())
            .mapToLong(other -> other.timeline().number() + 1)
            .reduce(Math.max(listing.timeline(), Timeline.FIRST.number()), Math::max);
    return own.filter(t -> t.diverged() && !rolledBack).orElse(new Timeline(number, true, 0));
  }
}
