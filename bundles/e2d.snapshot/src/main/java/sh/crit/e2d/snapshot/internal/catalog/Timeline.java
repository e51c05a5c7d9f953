package sh.crit.e2d.snapshot.internal.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The history that a backup belongs to. Backups of one cluster and timeline continue each other in
 * revision order. A new timeline begins when a cluster replaces another, returns to older data of
 * its own, or bumps its revision in a recovery. A restore uses the timeline with the highest
 * number, so that no clocks or contents have to be compared.
 *
 * @param number a number that grows with each new timeline of the backup store
 * @param diverged whether this timeline is outside the store's main history, which is that of the
 *     cluster that owns the store; no restore uses such a timeline automatically
 * @param follows the ID of the cluster from whose backup this cluster was restored; 0 for none
 */
public record Timeline(long number, boolean diverged, long follows) {
  /**
   * The highest timeline number that is assigned to backups that were written without a timeline.
   */
  private static final long BEFORE = 1;

  /** The first timeline of a store. */
  public static final Timeline FIRST = first(0);

  /** A placeholder for backups without a timeline, until {@link #numbered} assigns one. */
  static final Timeline UNNUMBERED = new Timeline(Long.MIN_VALUE, false, 0);

  /** Like {@link #UNNUMBERED}, for the first backup after a cluster returned to older data. */
  static final Timeline UNNUMBERED_AGAIN = new Timeline(Long.MIN_VALUE + 1, false, 0);

  /** Returns the first timeline of a store, for a cluster that was restored from another one. */
  public static Timeline first(long restoredFrom) {
    return new Timeline(BEFORE + 1, false, restoredFrom);
  }

  /** Returns the next timeline, which restores prefer to this one. */
  public Timeline next(long restoredFrom) {
    return new Timeline(Math.max(number + 1, FIRST.number), false, restoredFrom);
  }

  /** Returns the timeline of a cluster that writes to the store without owning it. */
  public Timeline asDiverged() {
    return new Timeline(number, true, 0);
  }

  /** Whether this timeline was stored in the backup's description, rather than inferred. */
  public boolean isWritten() {
    return number > BEFORE;
  }

  /**
   * Assigns timelines to old backups that were written without one. The result preserves what
   * restores chose when those backups were made: the published backup (the copy at the store's
   * fixed name), or a later backup of the same cluster.
   *
   * @param latestFirst all backups, sorted by time
   * @param published the published backup, if it is one of these backups
   */
  static List<Entry> numbered(List<Entry> latestFirst, Optional<Entry> published) {
    List<Entry> numbered = new ArrayList<>();
    long number = BEFORE;
    Entry later = null;
    for (Entry entry : latestFirst) {
      Optional<Timeline> written = written(entry, latestFirst);
      if (written.isPresent()) {
        numbered.add(entry.on(written.get()));
        continue;
      }
      if (later == null && published.isPresent() && !goesOnFrom(entry, published.get())) {
        // This backup does not continue the published one, so it was copied into the store, or was
        // never published.
        numbered.add(entry.on(new Timeline(BEFORE, true, 0)));
        continue;
      }
      boolean another =
          later != null
              && (!goesOnFrom(later, entry)
                  || later.origin().timeline().equals(Timeline.UNNUMBERED_AGAIN));
      number -= another ? 1 : 0;
      numbered.add(entry.on(new Timeline(number, false, 0)));
      later = entry;
    }
    return numbered;
  }

  private static boolean goesOnFrom(Entry entry, Entry previous) {
    return entry.id().equals(previous.id())
        || (entry.sameCluster(previous)
            && entry.origin().revision() >= previous.origin().revision());
  }

  /**
   * Returns the timeline that was stored with the backup. If an e2d version without timelines made
   * the backup, returns the stored timeline of the cluster's latest earlier backup, if any.
   */
  private static Optional<Timeline> written(Entry entry, List<Entry> latestFirst) {
    return Stream.concat(Stream.of(entry), latestFirst.stream())
        .filter(e -> e.id().equals(entry.id()) || e.sameCluster(entry))
        .filter(e -> !e.time().isAfter(entry.time()))
        .map(e -> e.origin().timeline())
        .filter(Timeline::isWritten)
        .findFirst();
  }
}
