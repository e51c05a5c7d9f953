package sh.crit.e2d.snapshot.internal.incremental.chunk;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames.Place;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainFolder;
import sh.crit.e2d.snapshot.internal.incremental.merge.MergePlan;
import sh.crit.e2d.spi.storage.Store;

/**
 * Finds chunks (stored batches of changes) that the store's listing does not show yet. Each chunk's
 * name can be derived from the previous chunk, so it can be requested directly.
 */
public final class UnlistedChunks {
  private UnlistedChunks() {}

  /**
   * Returns the next chunk after a backup; empty if none is found.
   *
   * @param last the last known chunk after that backup; empty to find the first chunk
   * @param merged whether to also ask for each merged chunk that could begin there, which takes up
   *     to twelve more requests
   */
  public static Optional<ChainFolder.Listed> next(
      Catalog catalog, Entry base, Optional<Chunk> last, boolean merged) throws E2dException {
    long before = last.map(chunk -> chunk.place().last()).orElse(0L);
    long from = last.map(chunk -> chunk.head().to()).orElse(base.origin().revision()) + 1;
    long most = merged ? MergePlan.MAX_ORIGINALS : 1;
    for (long count = 1; count <= most && before % count == 0; count *= 2) {
      Optional<ChainFolder.Listed> found =
          find(catalog.store(), new Place(base.id(), before + 1, from, before + count));
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /**
   * Finds the unlisted merged chunk that contains a deleted chunk. Its possible names are derived
   * from the neighbouring chunks, so this works only while the folder still lists them.
   */
  public static Optional<ChainFolder.Listed> holder(Store store, ChainFolder folder, Place wanted)
      throws E2dException {
    for (long count = 2; count <= MergePlan.MAX_ORIGINALS; count *= 2) {
      long first = (wanted.number() - 1) / count * count + 1;
      long last = first + count - 1;
      Optional<Place> block =
          folder.all().stream()
              .map(ChainFolder.Listed::place)
              .filter(place -> place.number() == first)
              .findFirst()
              .map(place -> new Place(wanted.base(), first, place.from(), last))
              .filter(place -> place.contains(wanted));
      Optional<ChainFolder.Listed> found =
          block.isPresent() ? find(store, block.get()) : Optional.empty();
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private static Optional<ChainFolder.Listed> find(Store store, Place place) throws E2dException {
    return store
        .find(new BackupObjectNames(store.newest()).chunk(place))
        .map(object -> new ChainFolder.Listed(place, object));
  }
}
