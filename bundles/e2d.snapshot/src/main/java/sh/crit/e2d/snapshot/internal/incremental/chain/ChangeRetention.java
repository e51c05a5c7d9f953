package sh.crit.e2d.snapshot.internal.incremental.chain;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.incremental.replay.TimedPoints;

/**
 * Decides which backups, with their recorded changes, must be kept for point-in-time recovery to
 * any second or revision within a period.
 *
 * @param period how far back recovery must reach; if zero, no backup is kept for this purpose
 */
public record ChangeRetention(Duration period, Points points) {

  /** Returns the IDs of the backups that must be kept. */
  public Set<String> needed(Catalog catalog, Listing listing, Instant now) throws E2dException {
    if (period.isZero()) {
      return Set.of();
    }
    Instant begin = now.minus(period);
    List<Entry> anchors = anchors(listing, begin);
    Set<String> needed = new HashSet<>();
    for (Entry anchor : anchors) {
      needed.add(anchor.id());
      needed.addAll(points.continuing(catalog, listing, anchor));
    }
    Map<String, ChainFolder> folders = ChainFolder.survey(catalog);
    listing.entries().stream()
        .filter(
            e -> e.time().isAfter(begin) || anchors.stream().anyMatch(anchor -> follows(e, anchor)))
        .filter(e -> coversTime(e, listing, folders))
        .forEach(e -> needed.add(e.id()));
    return Set.copyOf(needed);
  }

  /**
   * Returns the backups needed to restore the start of the period. For each timeline that had not
   * ended by then, this is its last good backup before that start.
   */
  private static List<Entry> anchors(Listing listing, Instant begin) {
    List<Entry> before = listing.entries().stream().filter(e -> !e.time().isAfter(begin)).toList();
    Optional<Entry> current =
        TimedPoints.lastBefore(
            begin, before.stream().filter(e -> !e.origin().timeline().diverged()));
    return Stream.concat(
            current.stream(), listing.entries().stream().filter(e -> e.time().isAfter(begin)))
        .flatMap(live ->
            TimedPoints.lastBefore(begin, before.stream().filter(live::sameTimeline)).stream())
        .distinct()
        .toList();
  }

  /**
   * Whether a backup covers a span of time: either changes were recorded after it, or a later
   * backup has the same revision. Other backups cover only a single moment, and may be taken every
   * few minutes, for example while recording fails.
   */
  private static boolean coversTime(
      Entry backup, Listing listing, Map<String, ChainFolder> folders) {
    return Optional.ofNullable(folders.get(backup.id())).flatMap(ChainFolder::last).isPresent()
        || listing.entries().stream()
            .anyMatch(later ->
                follows(later, backup) && later.origin().revision() == backup.origin().revision());
  }

  private static boolean follows(Entry later, Entry earlier) {
    return later.sameTimeline(earlier) && later.time().isAfter(earlier.time());
  }
}
