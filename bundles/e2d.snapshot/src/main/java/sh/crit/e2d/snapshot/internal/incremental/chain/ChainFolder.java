package sh.crit.e2d.snapshot.internal.incremental.chain;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames.Place;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * A listing of the chunks (stored objects) that hold the changes after one backup. This class uses
 * only their names. Small chunks are merged into larger ones, and coexist with the merged chunk for
 * a while. Two chunks never overlap unless one contains the other.
 */
public final class ChainFolder {
  private static final int LISTINGS = 5;

  /** Sorts each merged chunk directly before the chunks that it contains. */
  private static final Comparator<Listed> ORDER =
      Comparator.comparingLong((Listed chunk) -> chunk.place().number())
          .thenComparingLong(chunk -> -chunk.place().last());

  private final List<Listed> all;

  /** A chunk that has not been read. */
  public record Listed(Place place, StoredObject object) {}

  private ChainFolder(List<Listed> objects) {
    // Skip the barrier object that releases up to 1.1.0 wrote. It is not a chunk, but is named like
    // one that begins at revision 0.
    all = objects.stream().filter(o -> o.place().from() > 0).sorted(ORDER).toList();
  }

  public static ChainFolder list(Catalog catalog, String base) throws E2dException {
    return list(catalog.store(), base);
  }

  /**
   * Lists the chunks after a backup. A listing is not atomic: during a merge it may miss both the
   * new merged chunk and the deleted originals. A gap is therefore accepted as real only if the
   * next listing confirms it. The last chunk of a chain is never merged, so a merge cannot hide it.
   */
  public static ChainFolder list(Store store, String base) throws E2dException {
    String prefix = new BackupObjectNames(store.newest()).changes(base);
    List<Place> before = List.of();
    for (int i = 0; i < LISTINGS; i++) {
      ChainFolder folder = new ChainFolder(listed(store, prefix));
      if (!folder.hasGap()) {
        return folder;
      }
      List<Place> now = folder.all.stream().map(Listed::place).toList();
      if (i > 0 && now.stream().limit(before.size()).toList().equals(before)) {
        return folder;
      }
      before = now;
    }
    throw changing(store.url(prefix));
  }

  /**
   * Lists the chunks of all backups at once, keyed by backup ID. A gap in this listing does not
   * prove that a chunk is missing.
   */
  public static Map<String, ChainFolder> survey(Catalog catalog) throws E2dException {
    return listed(catalog.store(), catalog.names().changes()).stream()
        .collect(
            Collectors.groupingBy(
                chunk -> chunk.place().base(),
                Collectors.collectingAndThen(Collectors.toList(), ChainFolder::new)));
  }

  private static List<Listed> listed(Store store, String prefix) throws E2dException {
    BackupObjectNames names = new BackupObjectNames(store.newest());
    return store.list(prefix).stream()
        .flatMap(
            object -> names.place(object.name()).map(place -> new Listed(place, object)).stream())
        .toList();
  }

  /**
   * Returns the retryable error for when repeated merges keep changing the chunks during a read.
   */
  public static E2dException changing(String url) {
    return Failures.about(
        ErrorCode.UNREACHABLE, "snapshot.delta", url, "kept changing while it was read; try again");
  }

  public List<Listed> all() {
    return all;
  }

  /** Returns the fewest objects that hold all changes, in order. These are what a restore reads. */
  public List<StoredObject> widest() {
    return outermost(all).stream().map(Listed::object).toList();
  }

  /** Returns the chunks that the given merged chunk contains. */
  public List<Listed> within(Place merged) {
    return all.stream().filter(chunk -> merged.contains(chunk.place())).toList();
  }

  /** Returns the smallest merged chunk that contains the wanted chunk. */
  public Optional<Listed> holder(Place wanted) {
    return all.stream()
        .filter(chunk -> chunk.place().contains(wanted))
        .reduce((larger, smaller) -> smaller);
  }

  /** Returns the chunks that no other one contains. */
  static List<Listed> outermost(List<Listed> chunks) {
    List<Listed> outer = new ArrayList<>();
    for (Listed chunk : chunks) {
      if (outer.isEmpty() || !outer.get(outer.size() - 1).place().contains(chunk.place())) {
        outer.add(chunk);
      }
    }
    return outer;
  }

  /** Returns the chunks from which a merged one was made; empty unless all of them still exist. */
  List<Listed> sources(Place merged) {
    List<Listed> inner =
        merged.isMerged() ? gapless(outermost(within(merged)), merged.number()) : List.of();
    return !inner.isEmpty() && inner.get(inner.size() - 1).place().last() == merged.last()
        ? inner
        : List.of();
  }

  /**
   * Returns the positions of the chunks to read, in order, for a reader that makes only one
   * attempt. While the sources of a merged chunk exist, they are returned instead, because the
   * merged chunk may not have been verified yet.
   */
  public List<Place> places() {
    return outermost(all).stream().flatMap(this::settled).toList();
  }

  private Stream<Place> settled(Listed chunk) {
    List<Listed> sources = sources(chunk.place());
    return sources.isEmpty() ? Stream.of(chunk.place()) : sources.stream().flatMap(this::settled);
  }

  /** Returns the chunk with the latest changes, even if others are missing before it. */
  public Optional<Listed> last() {
    return outermost(all).stream().reduce((previous, latter) -> latter);
  }

  /** Returns the last chunk before the first gap. */
  public Optional<Listed> end() {
    return gapless(outermost(all), 1).stream().reduce((previous, latter) -> latter);
  }

  public boolean hasGap() {
    return !end().equals(last());
  }

  private static List<Listed> gapless(List<Listed> chunks, long first) {
    int length = 0;
    long next = first;
    while (length < chunks.size() && chunks.get(length).place().number() == next) {
      next = chunks.get(length++).place().last() + 1;
    }
    return chunks.subList(0, length);
  }
}
