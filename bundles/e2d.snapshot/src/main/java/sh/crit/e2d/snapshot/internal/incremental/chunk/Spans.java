package sh.crit.e2d.snapshot.internal.incremental.chunk;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.WrongTimes;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainFolder;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;

/**
 * Finds periods that backups and recorded changes cover without a gap. Changes are stored in
 * objects called chunks, and this class reads only their names and the last chunk after each
 * backup. It therefore knows only of damage that this node has found, or that a command has
 * recorded in a backup's metadata. Thread-safe.
 */
public record Spans(Chains chains) {

  /**
   * Returns the latest span of the current timeline; empty if there is no good backup. A backup or
   * change that was stored while a clock was ahead is treated as a gap, and so is a backup that no
   * configured key opens.
   */
  public Optional<Span> latest(Catalog catalog, Listing listing, Instant now) throws E2dException {
    WrongTimes times = new WrongTimes(listing, now);
    Optional<Entry> newest = listing.best();
    Map<Entry, String> locked = chains.copies().chunks().missingKeys(listing.entries());
    List<Entry> backups =
        listing.entries().stream()
            .filter(e -> !locked.containsKey(e))
            .filter(e -> newest.get().sameTimeline(e) && !e.isContradicted())
            .sorted(Entry.BY_REVISION)
            .toList();
    Map<String, ChainFolder> folders = backups.isEmpty() ? Map.of() : ChainFolder.survey(catalog);
    Optional<Span> span = Optional.empty();
    boolean ended = false;
    for (Entry backup : backups) {
      long revision = backup.origin().revision();
      ended |= times.hasWrongTime(backup);
      Optional<Span> joined =
          ended ? Optional.empty() : span.filter(before -> before.lastRevision() >= revision);
      if (joined.isEmpty() && (!backup.problem().isEmpty() || times.hasWrongTime(backup))) {
        continue;
      }
      Span begun = joined.orElse(Span.of(backup)).through(backup.time(), revision);
      Span whole = withChanges(begun, catalog, backup, folders.get(backup.id()));
      ended =
          whole.to().isAfter(begun.to()) && times.isWrong(whole.to(), backup, whole.lastRevision());
      span = Optional.of(ended ? begun : whole);
    }
    return span;
  }

  /** Returns the IDs of the keys that backups need, but that are not configured. */
  public List<String> missingKeys(Listing listing) throws E2dException {
    return chains.copies().chunks().missingKeys(listing.entries()).values().stream()
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Extends a span by the changes after a backup.
   *
   * @param surveyed the backup's listed chunks; null if there are none
   */
  private Span withChanges(Span begun, Catalog catalog, Entry backup, ChainFolder surveyed)
      throws E2dException {
    Optional<Entry.LastGood> good = chains.beforeDamage(backup).or(backup::damagedAfter);
    if (good.isPresent()) {
      return begun.through(good.get().time(), good.get().revision());
    }
    if (surveyed == null) {
      return begun;
    }
    return extended(
        begun, catalog, surveyed.hasGap() ? ChainFolder.list(catalog, backup.id()) : surveyed);
  }

  /** Returns the span of one backup and the chunks that are listed after it. */
  public Span listed(Catalog catalog, Entry base) throws E2dException {
    return extended(Span.of(base), catalog, ChainFolder.list(catalog, base.id()));
  }

  private Span extended(Span span, Catalog catalog, ChainFolder folder) throws E2dException {
    Optional<ChainFolder.Listed> end = folder.end();
    if (end.isEmpty()) {
      return span;
    }
    return chains
        .readable(catalog, end.get())
        .map(chunk -> span.through(chunk.head().last(), chunk.head().to()))
        .orElse(span.through(span.to(), end.get().place().from() - 1));
  }
}
