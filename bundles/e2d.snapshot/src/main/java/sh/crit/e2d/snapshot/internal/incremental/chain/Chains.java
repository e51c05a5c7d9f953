package sh.crit.e2d.snapshot.internal.incremental.chain;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkCopies;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ReadAhead;
import sh.crit.e2d.snapshot.internal.incremental.chunk.UnlistedChunks;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Reads chains from a store. A chain is the sequence of chunks (stored batches of changes) after
 * one full backup. The metadata of checked chunks is cached by object name and version.
 * Thread-safe.
 */
public final class Chains {
  private static final String OPERATION = "snapshot.delta";

  /** The cache limit for the chunks of all chains except the one that is being read. */
  private static final long REMEMBERED_BYTES = 6 << 20;

  private static final long CHUNK_BYTES = 400;
  private static final long END_BYTES = 50;

  private final ChunkCopies copies;
  private final Map<Key, Chunk> known = new ConcurrentHashMap<>();
  private final Map<String, Entry.LastGood> beforeDamage = new ConcurrentHashMap<>();

  private record Key(String name, String version) {}

  public Chains(ChunkStore chunks) {
    this(new ChunkCopies(chunks));
  }

  public Chains(ChunkCopies copies) {
    this.copies = copies;
  }

  /** Returns the local copies of the chunks that were read in preparation for a restore. */
  public ChunkCopies copies() {
    return copies;
  }

  /**
   * Reads the chain of a backup, up to the first chunk that is damaged, does not continue the
   * chain, or needs a newer e2d version. Chunks that the store does not list yet are included.
   *
   * @throws E2dException if the chain's length is unknown because of a problem with the store or
   *     the encryption key
   */
  public Chain follow(Catalog catalog, Entry base) throws E2dException {
    return follow(catalog, base, true);
  }

  /** Reads the chain only as far as the store lists it, which saves a request. */
  public Chain listed(Catalog catalog, Entry base) throws E2dException {
    return follow(catalog, base, false);
  }

  private Chain follow(Catalog catalog, Entry base, boolean asksByName) throws E2dException {
    if (base.isDescribed() && (base.origin().clusterId() == 0 || base.origin().revision() == 0)) {
      return new Chain(base, List.of(), Optional.empty());
    }
    return follow(new Walk(catalog, base, ChainFolder.list(catalog, base.id()), asksByName));
  }

  /** Reads the chain only as far as the given folder lists it. */
  public Chain follow(Catalog catalog, Entry base, ChainFolder folder) throws E2dException {
    return follow(new Walk(catalog, base, folder, false));
  }

  private Chain follow(Walk walk) throws E2dException {
    Entry base = walk.end.base();
    tidy(base, walk.folder);
    Chain chain = walk(walk, ChainFolder.outermost(walk.folder.all()));
    if (chain.broken().filter(Chains::isBreak).isPresent()) {
      Instant time = chain.time(chain.reach()).orElse(base.time());
      beforeDamage.put(base.id(), new Entry.LastGood(chain.reach(), time));
    } else {
      beforeDamage.remove(base.id());
    }
    return chain;
  }

  /**
   * Returns the last good revision of a backup's chain, if the last read of that chain stopped at a
   * damaged chunk.
   */
  public Optional<Entry.LastGood> beforeDamage(Entry base) {
    return Optional.ofNullable(beforeDamage.get(base.id()));
  }

  /**
   * Reads only the part of a chain after a revision, skipping any damage before it. A recorder
   * keeps appending to a damaged chain until it notices the next backup, so this part may hold
   * changes that follow that next backup.
   *
   * @return empty if the chunk with the next revision is itself missing or damaged
   */
  public Optional<Chain> beyond(Catalog catalog, Entry base, long revision) throws E2dException {
    ChainFolder folder = ChainFolder.list(catalog, base.id());
    List<ChainFolder.Listed> listed = ChainFolder.outermost(folder.all());
    int begun = (int) listed.stream().takeWhile(c -> c.place().from() <= revision + 1).count();
    if (begun == 0) {
      return Optional.empty();
    }
    Optional<Chunk> first =
        readable(catalog, listed.get(begun - 1))
            .filter(chunk -> chunk.head().to() > revision && belongsTo(base, chunk));
    if (first.isEmpty()) {
      return Optional.empty();
    }
    Walk walk = new Walk(catalog, base, folder, true);
    walk.all.add(first.get());
    walk.end = new Chain(base, walk.all, Optional.empty());
    return Optional.of(walk(walk, listed.subList(begun, listed.size())));
  }

  public static boolean belongsTo(Entry base, Chunk chunk) {
    return (chunk.sealed() || base.seal().isEmpty())
        && chunk.head().clusterId() == base.origin().clusterId();
  }

  private static Chain walk(Walk walk, List<ChainFolder.Listed> chunks) throws E2dException {
    Entry base = walk.end.base();
    try {
      walk.through(chunks);
      walk.throughUnlisted(Long.MAX_VALUE, false);
      return new Chain(walk.end.base(), walk.all, Optional.empty());
    } catch (E2dException e) {
      // If the backup is encrypted too, treat a wrong encryption key as the end of the chain. The
      // error is reported later, when the backup itself is read.
      boolean otherKey = e.code() == ErrorCode.WRONG_KEY && base.seal().isPresent();
      if (!otherKey && !Failures.isDamage(e)) {
        throw e;
      }
      return new Chain(walk.end.base(), walk.all, Optional.of(ended(walk.end, e)));
    }
  }

  /** The part of a chain that has been read so far. */
  private final class Walk {
    private final Catalog catalog;
    private final ChainFolder folder;
    private final boolean asksByName;
    private final List<Chunk> all = new ArrayList<>();
    private Chain end;

    Walk(Catalog catalog, Entry base, ChainFolder folder, boolean asksByName) {
      this.asksByName = asksByName;
      this.catalog = catalog;
      this.folder = folder;
      this.end = new Chain(base, List.of(), Optional.empty());
    }

    void through(List<ChainFolder.Listed> chunks) throws E2dException {
      List<StoredObject> objects = chunks.stream().map(ChainFolder.Listed::object).toList();
      Consumer<StoredObject> checked = catalog.checks().checking(end.base(), objects);
      try (var ahead =
          new ReadAhead<>(
              catalog.url(),
              objects,
              StoredObject::size,
              Chains.this::remembered,
              o -> read(catalog, o))) {
        for (ChainFolder.Listed chunk : chunks) {
          throughUnlisted(chunk.place().number(), true);
          take(chunk, ahead::next);
          checked.accept(chunk.object());
        }
      }
    }

    private void take(ChainFolder.Listed chunk, Failures.Attempt<Chunk> reading)
        throws E2dException {
      // Skip a chunk that the last chunk read already contains. This happens when a merged chunk
      // was found by name, while a stale listing still shows its originals.
      if (end.last().filter(last -> last.place().contains(chunk.place())).isPresent()) {
        skip(reading);
        return;
      }
      requireNext(chunk);
      try {
        add(reading.run());
      } catch (E2dException e) {
        replace(chunk, e);
      }
    }

    private static void skip(Failures.Attempt<Chunk> reading) throws E2dException {
      try {
        reading.run();
      } catch (E2dException e) {
        Failures.rethrowUnless(e, ErrorCode.NOT_FOUND);
      }
    }

    /**
     * Reads the source chunks of an unreadable merged chunk instead, or fails if that is not
     * possible.
     */
    private void replace(ChainFolder.Listed chunk, E2dException why) throws E2dException {
      String object = chunk.object().name();
      if (why.code() == ErrorCode.NOT_FOUND
          && catalog.store().find(object).isEmpty()
          && ChainFolder.list(catalog, end.base().id()).all().contains(chunk)) {
        throw damaged(catalog, object, "is listed, but has been deleted");
      }
      // If a merged chunk was damaged during its upload, its source chunks still exist, so read
      // them instead.
      List<ChainFolder.Listed> sources = folder.sources(chunk.place());
      if (sources.isEmpty() || !(Failures.isDamage(why) || Failures.isAboutKey(why))) {
        throw why;
      }
      through(sources);
    }

    /** Adds the unlisted chunks that precede the given chunk number, by requesting them by name. */
    void throughUnlisted(long number, boolean merged) throws E2dException {
      while (asksByName && expected() < number) {
        Optional<ChainFolder.Listed> found =
            UnlistedChunks.next(catalog, end.base(), end.last(), merged);
        if (found.isEmpty()) {
          return;
        }
        add(read(catalog, found.get().object()));
      }
    }

    private void add(Chunk chunk) throws E2dException {
      end = next(catalog, end, chunk);
      all.add(chunk);
    }

    private long expected() {
      return end.last().map(last -> last.place().last()).orElse(0L) + 1;
    }

    private void requireNext(ChainFolder.Listed chunk) throws E2dException {
      long expected = expected();
      long number = chunk.place().number();
      if (number != expected) {
        String missing =
            number > expected + 1
                ? "chunks %s to %s are".formatted(expected, number - 1)
                : "chunk %s is".formatted(expected);
        throw damaged(
            catalog,
            chunk.object().name(),
            "is chunk %s, and %s missing before it".formatted(number, missing));
      }
    }
  }

  /**
   * Reads one chunk; empty if it is damaged, archived or deleted, or needs another encryption key
   * or a newer e2d version.
   */
  public Optional<Chunk> readable(Catalog catalog, ChainFolder.Listed chunk) throws E2dException {
    try {
      Chunk found = read(catalog, chunk.object());
      limit(chunk.place().base());
      return Optional.of(found).filter(read -> read.place().equals(chunk.place()));
    } catch (E2dException e) {
      if (!Failures.isDamage(e) && !Failures.isAboutKey(e)) {
        Failures.rethrowUnless(e, ErrorCode.NOT_FOUND, ErrorCode.STORAGE_UNUSABLE);
      }
      return Optional.empty();
    }
  }

  /** Removes a backup's chunks from the cache, so that the next read checks them again. */
  public void forget(Catalog catalog, Entry base) {
    String folder = catalog.names().changes(base.id());
    known.keySet().removeIf(key -> key.name().startsWith(folder));
  }

  /** Clears the cache, so that the next read checks all chunks again. */
  public void forget() {
    known.clear();
  }

  /** Removes a chain's chunks from the cache if they have been merged into others. */
  private void tidy(Entry base, ChainFolder folder) {
    Set<String> current =
        folder.widest().stream().map(StoredObject::name).collect(Collectors.toSet());
    known
        .values()
        .removeIf(
            chunk -> chunk.head().base().equals(base.id()) && !current.contains(chunk.object()));
    limit(base.id());
  }

  private void limit(String base) {
    Predicate<Chunk> other = chunk -> !chunk.head().base().equals(base);
    if (known.values().stream()
            .filter(other)
            .mapToLong(chunk -> CHUNK_BYTES + END_BYTES * chunk.ends().size())
            .sum()
        > REMEMBERED_BYTES) {
      known.values().removeIf(other);
    }
  }

  private boolean remembered(StoredObject object) {
    return known.containsKey(new Key(object.name(), object.version()));
  }

  /**
   * Reads a chain from the store again, because a chunk can become corrupt while its object version
   * stays the same.
   */
  public Chain reread(Catalog catalog, Entry base) throws E2dException {
    forget(catalog, base);
    return follow(catalog, base);
  }

  /**
   * Reads back and caches a chunk that was just written, so that it is not read again with its
   * chain.
   */
  public void readBack(Catalog catalog, String object, String sha256) throws E2dException {
    Optional<StoredObject> stored = catalog.store().find(object);
    if (stored.isEmpty() || !read(catalog, stored.get()).sha256().equals(sha256)) {
      throw damaged(catalog, object, "the store does not return what was written");
    }
  }

  /** Whether an error reports that a chain ends at a damaged chunk. */
  public static boolean isBreak(E2dException e) {
    return e.code() == ErrorCode.SNAPSHOT_DAMAGED && e.operation().equals(OPERATION);
  }

  private Chunk read(Catalog catalog, StoredObject object) throws E2dException {
    Key key = new Key(object.name(), object.version());
    Chunk chunk = known.get(key);
    if (chunk == null) {
      chunk = copies.check(catalog.store(), object.name());

      known.put(key, chunk);
    }
    return chunk;
  }

  /**
   * Checks that the chunk continues the chain, and returns a chain with only that chunk as the new
   * end.
   */
  private static Chain next(Catalog catalog, Chain chain, Chunk chunk) throws E2dException {
    Chunk.Head head = chunk.head();
    // If the backup's sidecar (metadata file) cannot be read, take the backup's cluster ID and hash
    // from the first chunk.
    Entry base =
        chain.base().isDescribed()
            ? chain.base()
            : chain.base().describedBy(head.clusterId(), head.previous());
    Chain before = new Chain(base, chain.chunks(), Optional.empty());
    boolean follows =
        catalog.names().chunk(chunk.place()).equals(chunk.object())
            && belongsTo(base, chunk)
            && head.from() == before.reach() + 1
            && head.previous().equals(before.tip());
    if (!follows) {
      throw damaged(
          catalog,
          chunk.object(),
          ("is not the chunk that follows revision %s of backup %s: it was moved there, belongs to"
                  + " another chain, or is not encrypted")
              .formatted(before.reach(), base.id()));
    }
    return new Chain(base, List.of(chunk), Optional.empty());
  }

  private static E2dException ended(Chain chain, E2dException why) {
    // A chunk from a newer e2d version is not damaged. If it were reported as damaged, the nodes
    // would continue without it.
    boolean newer = why.code() == ErrorCode.SNAPSHOT_UNSUPPORTED;
    return new E2dException(
        newer ? ErrorCode.FAILED : ErrorCode.SNAPSHOT_DAMAGED,
        OPERATION,
        why.subject(),
        "the changes after backup %s are usable up to revision %s only: %s"
            .formatted(chain.base().id(), chain.reach(), why.getMessage()),
        why);
  }

  private static E2dException damaged(Catalog catalog, String object, String what) {
    return UnusableObjectException.damaged(catalog.store().url(object), what).error();
  }
}
