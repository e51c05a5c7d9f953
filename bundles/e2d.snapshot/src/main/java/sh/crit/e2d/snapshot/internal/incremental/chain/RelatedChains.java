package sh.crit.e2d.snapshot.internal.incremental.chain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.UnlistedChunks;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Finds changes that follow a backup, but were recorded in the chain of another backup. A chain is
 * the sequence of chunks (stored batches of changes) after one full backup. Thread-safe.
 */
public record RelatedChains(Chains chains) {
  /** The tolerance for object timestamps: some stores report an upload's start, others its end. */
  private static final Duration SLACK = Duration.ofMinutes(10);

  /** How many earlier backups are checked for unlisted chunks. Older chains ended long ago. */
  private static final int EARLIER_ASKED = 2;

  /**
   * Limits the chains for which unlisted chunks are requested by name. A listing lacks only recent
   * objects, so the ends of older chains are taken from the listing.
   */
  private static final int MAX_ASKED = 20;

  /**
   * Returns the backups of the same timeline whose chains may have changes after the given backup,
   * each with its last chunk. A chain qualifies if its last chunk begins after the backup's
   * revision. A chunk that begins earlier may still reach further, so it qualifies by its
   * timestamp. Timestamps alone would not do, because copying a store changes them.
   *
   * @param asksByName whether to request chunks by name that the store does not list yet
   */
  public Map<Entry, ChainFolder.Listed> recordedSince(
      Catalog catalog, Listing listing, Entry base, boolean asksByName) throws E2dException {
    Optional<StoredObject> object = catalog.store().find(base.object());
    Map<Entry, ChainFolder.Listed> recorded = new LinkedHashMap<>();
    if (object.isEmpty() || (listing.entries().size() < 2 && listing.broken().isEmpty())) {
      return recorded;
    }
    Instant since = object.get().modified().minus(base.duration()).minus(SLACK);
    Map<String, ChainFolder> folders = ChainFolder.survey(catalog);
    List<Entry> described = new ArrayList<>(listing.entries());
    for (String id : asksByName ? folders.keySet() : Set.<String>of()) {
      // Include a backup whose object is lost, because the changes after it are still useful.
      if (listing.entry(id).isEmpty()) {
        catalog.description(id).ifPresent(described::add);
      }
    }
    List<Entry> others =
        described.stream()
            .filter(other -> !other.id().equals(base.id()) && other.sameTimeline(base))
            .filter(other -> base.isContradicted() || !other.isContradicted())
            .toList();
    List<Entry> recent = asksByName ? recent(others, base) : List.of();
    for (Entry other : others) {
      Optional<ChainFolder.Listed> listed =
          Optional.ofNullable(folders.get(other.id())).flatMap(ChainFolder::last);
      (recent.contains(other) ? withUnlisted(catalog, other, listed) : listed)
          .filter(last ->
              last.place().from() > base.origin().revision()
                  || !last.object().modified().isBefore(since))
          .ifPresent(last -> recorded.put(other, last));
    }
    return recorded;
  }

  /** Returns the backups whose chains may have chunks that are too recent to be listed. */
  private static List<Entry> recent(List<Entry> others, Entry base) {
    long later =
        others.stream().filter(e -> e.origin().revision() > base.origin().revision()).count();
    return others.stream()
        .sorted(Comparator.comparingLong((Entry e) -> e.origin().revision()).reversed())
        .limit(Math.min(later + EARLIER_ASKED, MAX_ASKED))
        .toList();
  }

  /** Returns the last chunk after a backup, even if the store does not list it yet. */
  private Optional<ChainFolder.Listed> withUnlisted(
      Catalog catalog, Entry backup, Optional<ChainFolder.Listed> listed) throws E2dException {
    Optional<ChainFolder.Listed> last =
        listed.isPresent() ? listed : UnlistedChunks.next(catalog, backup, Optional.empty(), false);
    while (last.isPresent()) {
      Optional<Chunk> end = chains.readable(catalog, last.get());
      Optional<ChainFolder.Listed> next =
          end.isEmpty() ? Optional.empty() : UnlistedChunks.next(catalog, backup, end, false);
      if (next.isEmpty()) {
        break;
      }
      last = next;
    }
    return last;
  }
}
