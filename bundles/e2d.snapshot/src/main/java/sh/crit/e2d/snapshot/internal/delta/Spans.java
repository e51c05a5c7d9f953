package sh.crit.e2d.snapshot.internal.delta;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;

/**
 * Finds stretches of history that have no gap. It goes by names and last chunks, so it knows of
 * damage only where this node has found it. Safe for several threads.
 */
public record Spans(Chains chains) {

  /** Returns the latest one of the current timeline; empty without a good backup. */
  public Optional<Span> latest(Catalog catalog, Listing listing) throws E2dException {
    Optional<Entry> newest = listing.newest();
    List<Entry> backups =
        listing.entries().stream()
            .filter(e -> newest.get().sameTimeline(e) && !e.isContradicted())
            .sorted(
                Comparator.comparingLong((Entry e) -> e.origin().revision())
                    .thenComparing(Entry::time))
            .toList();
    Map<String, ChainFolder> folders = backups.isEmpty() ? Map.of() : ChainFolder.survey(catalog);
    Optional<Span> span = Optional.empty();
    for (Entry backup : backups) {
      long revision = backup.origin().revision();
      Optional<Span> joined = span.filter(before -> before.lastRevision() >= revision);
      if (joined.isEmpty() && !backup.problem().isEmpty()) {
        continue;
      }
      Span begun = joined.orElse(Span.of(backup)).through(backup.time(), revision);
      ChainFolder folder = folders.get(backup.id());
      if (folder != null && folder.hasGap()) {
        folder = ChainFolder.list(catalog, backup.id());
      }
      Span listed = folder == null ? begun : extended(begun, catalog, folder);
      span =
          Optional.of(
              chains
                  .beforeDamage(backup)
                  .map(good -> begun.through(good.to(), good.lastRevision()))
                  .orElse(listed));
    }
    return span;
  }

  /** Returns the span of one backup and the chunks that are listed after it. */
  Span listed(Catalog catalog, Entry base) throws E2dException {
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
