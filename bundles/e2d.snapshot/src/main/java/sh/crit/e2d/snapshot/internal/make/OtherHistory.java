package sh.crit.e2d.snapshot.internal.make;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.owner.HistoryInspector;

/**
 * Detects that another cluster was restored from this cluster's backups while this cluster's data
 * still existed, for example because a disk returned after the restore. Each cluster may have
 * writes that the other lacks, and only an operator can choose between them. Thread-safe.
 */
public final class OtherHistory {
  private static final Logger LOG = LoggerFactory.getLogger(OtherHistory.class);

  /**
   * How long the warning is still shown once this cluster's backups have superseded the other's.
   */
  private static final Duration REPORTED_FOR = Duration.ofDays(1);

  private final HistoryInspector inspector;
  private final OwnMember member;
  private final Points points;
  private final InstantSource clock;

  /**
   * Maps the ID of a backup of the restored cluster to the ID of the last restorable state after
   * it. This is cached, because finding that state reads all incremental backups.
   */
  private final Map<String, String> ends = new ConcurrentHashMap<>();

  public OtherHistory(
      HistoryInspector inspector, OwnMember member, Points points, InstantSource clock) {
    this.inspector = inspector;
    this.member = member;
    this.points = points;
    this.clock = clock;
  }

  /** Returns the warning in one line; empty if there is none, or if the member does not answer. */
  public Optional<String> warning(Catalog catalog, Listing listing) {
    if (listing.entries().stream().allMatch(e -> e.origin().timeline().follows() == 0)) {
      return Optional.empty();
    }
    long own;
    try {
      own = member.status().clusterId();
    } catch (E2dException e) {
      LOG.debug("the store is not compared with a member that does not answer", e);
      return Optional.empty();
    }
    return lastOfSuccessors(listing, own)
        .filter(other -> !isLongAgo(listing, own, other))
        .map(other ->
            ("this node's data and the store belong to different histories: cluster %s was restored from a backup of this one and ran without this data. Its writes are missing here."
                    + " To restore that cluster's data instead: %s. To keep this data, or if that was a test, do nothing; this warning clears a day after this cluster's next backup")
                .formatted(
                    HexId.format(other.origin().clusterId()),
                    inspector.restoreCommand(end(catalog, listing, other))));
  }

  /**
   * Returns the last backup of the clusters that were restored from this one, directly or
   * indirectly.
   */
  private static Optional<Entry> lastOfSuccessors(Listing listing, long own) {
    Set<Long> line = new HashSet<>(Set.of(own));
    boolean grew = true;
    while (grew) {
      grew =
          line.addAll(
              listing.entries().stream()
                  .map(Entry::origin)
                  .filter(origin -> line.contains(origin.timeline().follows()))
                  .map(Origin::clusterId)
                  .toList());
    }
    return listing.entries().stream()
        .filter(e -> e.origin().clusterId() != own && line.contains(e.origin().clusterId()))
        .filter(e -> !e.origin().timeline().diverged())
        .max(Comparator.comparingLong(OtherHistory::timeline).thenComparing(Entry::time));
  }

  private boolean isLongAgo(Listing listing, long own, Entry other) {
    return listing.entries().stream()
        .filter(e -> e.origin().clusterId() == own && timeline(e) > timeline(other))
        .anyMatch(e -> e.time().isBefore(clock.instant().minus(REPORTED_FOR)));
  }

  private static long timeline(Entry entry) {
    return entry.origin().timeline().number();
  }

  private String end(Catalog catalog, Listing listing, Entry backup) {
    try {
      if (!ends.containsKey(backup.id())) {
        ends.put(backup.id(), points.lastState(catalog, listing, backup));
      }
      return ends.get(backup.id());
    } catch (E2dException e) {
      LOG.debug("the changes after backup {} cannot be read now", backup.id(), e);
      return backup.id();
    }
  }
}
