package sh.crit.e2d.snapshot.internal.incremental.chain;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames.Place;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * The revision up to which a store holds a cluster's data. It is determined from the names of the
 * chunks (stored batches of changes) and by reading only the last ones, so that every node can
 * check often.
 *
 * @param backup the cluster's newest backup, if it is verified
 * @param changes a revision that the recorded changes reach; 0 for none
 */
public record StoredReach(Optional<Entry> backup, long changes) {
  /** How many backups are searched for changes. The recorder adds none to older backups. */
  private static final int BACKUPS_SEARCHED = 10;

  /**
   * Determines how far the store holds the cluster's data.
   *
   * @param wanted the revision at which the search may stop, because the caller needs no more
   */
  public static StoredReach of(
      Catalog catalog, Listing listing, ChunkStore chunks, long cluster, long wanted)
      throws E2dException {
    Optional<Entry> backup = listing.verifiedOf(cluster);
    List<Entry> bases =
        listing.entries().stream()
            .filter(entry -> backup.filter(entry::sameTimeline).isPresent())
            .limit(BACKUPS_SEARCHED)
            .toList();
    long changes = 0;
    for (int i = 0; i < bases.size() && changes < wanted; i++) {
      changes = Math.max(changes, end(catalog, chunks, bases.get(i), wanted));
    }
    return new StoredReach(backup, changes);
  }

  private static long end(Catalog catalog, ChunkStore chunks, Entry base, long wanted)
      throws E2dException {
    Optional<ChainFolder.Listed> end = ChainFolder.list(catalog, base.id()).end();
    if (end.isEmpty()) {
      return 0;
    }
    Place last = end.get().place();
    try {
      return last.from() >= wanted
          ? last.from()
          : chunks.check(catalog.store(), catalog.names().chunk(last)).head().to();
    } catch (E2dException e) {
      if (e.code() == ErrorCode.SNAPSHOT_UNSUPPORTED || Failures.isAboutKey(e)) {
        // Trust the first revision in the chunk's name. The chunk is unreadable here, but a node
        // with a newer e2d version or another encryption key may have written it.
        return last.from();
      }
      Failures.rethrowUnless(e, ErrorCode.SNAPSHOT_DAMAGED, ErrorCode.NOT_FOUND);
      return last.from() - 1;
    }
  }

  /** Returns the last revision that is known to be stored, in a backup or as a change. */
  public long revision() {
    return Math.max(changes, backup.map(entry -> entry.origin().revision()).orElse(0L));
  }
}
