package sh.crit.e2d.snapshot.internal.incremental.merge;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames.Place;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainFolder;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Merges small chunks (stored batches of changes) as they age. The chunks after one backup form a
 * chain. The merger writes a merged chunk, reads it back, and only then deletes the original
 * chunks. All relevant state is in the store, so any node can continue after any step. Not
 * thread-safe.
 *
 * <p>If the store refuses deletions, merging continues and the originals stay.
 */
public final class ChunkMerger {
  /** The time between two rounds of merging. */
  public static final Duration INTERVAL = Duration.ofMinutes(1);

  /** Chunks younger than this are not merged, because standbys and recorders find them by name. */
  public static final Duration AGE = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(ChunkMerger.class);

  private static final Duration AFTER_REFUSAL = Duration.ofHours(1);

  private final Chains chains;
  private final ChunkStore chunks;
  private final InstantSource clock;
  private final Set<String> finished = new HashSet<>();
  private Optional<Refusal> refusal = Optional.empty();

  /** A refusal of the store to delete a chunk. */
  private record Refusal(Instant time, String why) {}

  public ChunkMerger(Chains chains, ChunkStore chunks, InstantSource clock) {
    this.chains = chains;
    this.chunks = chunks;
    this.clock = clock;
  }

  /**
   * Merges the chunks of a cluster that are due for merging.
   *
   * @return whether there is nothing more to do until further changes are stored
   */
  public boolean run(Catalog catalog, long clusterId) throws E2dException {

    Listing listing = catalog.listing();
    Optional<Entry> newest = listing.verifiedOf(clusterId);
    List<Entry> own =
        listing.entries().stream()
            .filter(e -> e.isDescribed() && newest.filter(e::sameTimeline).isPresent())
            .toList();
    if (refusal.isPresent() && !isWithin(AFTER_REFUSAL, refusal.get().time())) {
      refusal = Optional.empty();
      finished.clear();
    }
    finished.retainAll(own.stream().map(Entry::id).collect(Collectors.toSet()));
    boolean settled = true;
    for (Entry base : own) {
      if (base.equals(newest.get())) {
        settled &= visit(catalog, base, base);
      } else if (finished.contains(base.id()) || visit(catalog, base, newest.get())) {
        finished.add(base.id());
      } else {
        settled = false;
      }
    }
    return settled && refusal.isEmpty();
  }

  /**
   * Returns why the store refuses to delete the originals of merged chunks; empty if it does not.
   */
  public Optional<String> problem() {
    return refusal.map(Refusal::why);
  }

  private boolean isWithin(Duration age, Instant time) {
    return Duration.between(time, clock.instant()).abs().compareTo(age) < 0;
  }

  private boolean isOlder(Duration age, StoredObject object) {
    return !object.modified().isAfter(clock.instant().minus(age));
  }

  /** Merges the due chunks of one chain. Returns true if nothing is left to do until it grows. */
  private boolean visit(Catalog catalog, Entry base, Entry newest) throws E2dException {
    ChainFolder folder = ChainFolder.list(catalog, base.id());
    boolean quiet = folder.last().stream().allMatch(last -> isOlder(AGE, last.object()));
    try {
      boolean skipped = !base.equals(newest) && isTidy(folder);
      return (skipped || !merge(catalog, folder, base)) && quiet;
    } catch (E2dException e) {
      if (Failures.isDamage(e)) {
        // A source chunk may have become corrupt since it was checked. Clear the chain's cached
        // chunks, so that the recorder reads them again and notices the damage.
        chains.forget(catalog, base);
      }
      if (!Failures.isAboutKey(e)) {
        Failures.rethrowUnless(e, ErrorCode.NOT_FOUND, ErrorCode.PRECONDITION_FAILED);
      }
      LOG.debug("the changes after backup {} are left to another node", base.id(), e);
      return Failures.isAboutKey(e);
    }
  }

  /**
   * Whether a chain is already merged. This is judged from the listing alone, so that a new leader
   * need not read a whole week of changes.
   */
  private static boolean isTidy(ChainFolder folder) {
    long small =
        folder.all().stream()
            .filter(chunk ->
                !chunk.place().isMerged()
                    && chunk.object().size() < MergedChunks.MAX_BYTES / MergePlan.FAN)
            .count();
    return small <= MergePlan.FAN && folder.all().size() == folder.widest().size();
  }

  /** Merges the old chunks of a chain. Returns whether there was anything to do. */
  private boolean merge(Catalog catalog, ChainFolder folder, Entry base) throws E2dException {
    Map<String, ChainFolder.Listed> listed =
        folder.all().stream()
            .collect(Collectors.toMap(chunk -> chunk.object().name(), chunk -> chunk));
    List<Chunk> aged = aged(chains.follow(catalog, base, folder), listed);
    List<List<Chunk>> groups =
        MergePlan.of(
            aged, chunk -> Math.max(chunk.bytes(), listed.get(chunk.object()).object().size()));
    List<Chunk> unfinished =
        aged.stream()
            .filter(chunk ->
                refusal.isEmpty()
                    && chunk.place().isMerged()
                    && !folder.within(chunk.place()).isEmpty())
            .toList();
    if (groups.isEmpty() && unfinished.isEmpty()) {
      return false;
    }
    for (int i = 0; i < unfinished.size() && refusal.isEmpty(); i++) {
      replace(catalog, folder, unfinished.get(i));
    }
    for (List<Chunk> group : groups) {
      replace(catalog, folder, write(catalog, group, listed));
    }
    return true;
  }

  /**
   * Returns the chunks that may be merged: those before the last unmerged chunk that is old enough.
   * That chunk stays unmerged, so that a missing merged chunk always leaves a gap, and is never
   * mistaken for the end of the chain.
   */
  private List<Chunk> aged(Chain chain, Map<String, ChainFolder.Listed> listed) {
    for (int i = chain.chunks().size() - 1; i > 0; i--) {
      ChainFolder.Listed chunk = listed.get(chain.chunks().get(i).object());
      if (!chunk.place().isMerged() && isOlder(AGE, chunk.object())) {
        return chain.chunks().subList(0, i);
      }
    }
    return List.of();
  }

  /**
   * Writes a merged chunk, and returns the metadata that reading it back must yield. If an object
   * with that name is already listed, it must be damaged, and is overwritten.
   */
  private static Chunk write(
      Catalog catalog, List<Chunk> group, Map<String, ChainFolder.Listed> listed)
      throws E2dException {
    Place first = group.get(0).place();
    long last = group.get(group.size() - 1).place().last();
    String object =
        catalog.names().chunk(new Place(first.base(), first.number(), first.from(), last));
    Condition condition =
        listed.containsKey(object)
            ? Condition.unchanged(listed.get(object).object())
            : Condition.ABSENT;
    MergedChunks.write(
        catalog.store(),
        group.stream().map(chunk -> listed.get(chunk.object())).toList(),
        object,
        condition);
    return Chunk.merged(object, group);
  }

  /**
   * Reads a merged chunk back, and deletes the chunks that it contains. A merged chunk that seems
   * damaged is not deleted, because another node may have found it intact. Readers then use its
   * sources, and the next round writes it again.
   */
  private void replace(Catalog catalog, ChainFolder folder, Chunk merged) throws E2dException {
    Store store = catalog.store();
    if (!chunks.check(store, merged.object()).equals(merged)) {
      throw UnusableObjectException.damaged(
              store.url(merged.object()), "differs from the chunks that it was merged from")
          .error();
    }
    if (refusal.isPresent()) {
      return;
    }
    try {
      for (ChainFolder.Listed source : folder.within(merged.place())) {
        store.delete(source.object().name());
      }
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE);
      LOG.warn("chunks are merged, but their originals are not deleted: {}", e.getMessage());
      refusal = Optional.of(new Refusal(clock.instant(), e.getMessage()));
    }
  }
}
