package sh.crit.e2d.snapshot.internal.retention;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;

/**
 * Selects the backups that a cluster may delete. Its retention policy applies only to its own
 * backups, so another cluster's backups never displace them. One cluster owns the store, and its
 * backups form the main history. Backups outside that history are called diverged.
 *
 * @param all the listing of the whole store
 */
record RetentionScope(Listing all) {
  /** The store's owner leaves diverged backups at least this long to the cluster that made them. */
  private static final Duration ABANDONED = Duration.ofDays(30);

  boolean ownsStore() {
    return all.viewpoint().ownsStore();
  }

  /**
   * Returns the backups that this cluster's retention policy covers: the main history if the
   * cluster owns the store, and otherwise its own diverged backups.
   */
  Listing own() {
    Stream<Entry> entries =
        ownsStore()
            ? all.entries().stream().filter(e -> !isDiverged(e))
            : all.of(all.viewpoint().clusterId()).filter(RetentionScope::isDiverged);
    return all.with(entries.toList());
  }

  /** Returns the diverged backups that are older than all of the owner's retention periods. */
  Stream<Entry> abandoned(RetentionPolicy policy, Instant now) {
    Instant before =
        now.minus(
            Collections.max(List.of(ABANDONED, policy.all(), policy.hourly(), policy.daily())));
    return others().filter(e -> e.time().isBefore(before));
  }

  /**
   * Returns the diverged backups that a later verified backup supersedes, oldest first. If space is
   * short, the owner deletes them before its own backups.
   */
  Stream<Entry> spare() {
    return others()
        .filter(e -> others().anyMatch(later -> replaces(later, e)))
        .sorted(Comparator.comparing(Entry::time));
  }

  private static boolean replaces(Entry later, Entry earlier) {
    return later.sameTimeline(earlier)
        && later.verified().isPresent()
        && later.origin().revision() > earlier.origin().revision();
  }

  private Stream<Entry> others() {
    boolean hasOwn = ownsStore() && all.head().flatMap(Entry::verified).isPresent();
    return all.entries().stream()
        .filter(e -> hasOwn && isDiverged(e) && e.isDescribed() && e.newerVersion().isEmpty());
  }

  private static boolean isDiverged(Entry backup) {
    return backup.origin().timeline().diverged();
  }
}
