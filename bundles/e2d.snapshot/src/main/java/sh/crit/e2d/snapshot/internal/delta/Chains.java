package sh.crit.e2d.snapshot.internal.delta;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.crypto.UnusableObjectException;
import sh.crit.e2d.spi.storage.StoredObject;

/** Reads chains of chunks, and caches chunks by name and version. Safe for several threads. */
public final class Chains {
  private static final String OPERATION = "snapshot.delta";

  /** A chunk takes some 300 bytes of memory. */
  private static final int REMEMBERED = 20_000;

  private final ChunkCopies copies;
  private final Map<Key, Chunk> known = new ConcurrentHashMap<>();

  private record Key(String name, String version) {}

  public Chains(ChunkStore chunks) {
    this(new ChunkCopies(chunks));
  }

  public Chains(ChunkCopies copies) {
    this.copies = copies;
  }

  /** Returns the copies of the chunks that this object has read for a restore. */
  public ChunkCopies copies() {
    return copies;
  }

  /**
   * Reads the chain of a backup, up to the first chunk that is damaged, does not fit, or needs a
   * newer version.
   *
   * @throws E2dException if its length is unknown because of a problem with the store or the key
   */
  public Chain follow(Catalog catalog, Entry base) throws E2dException {
    Chain end = new Chain(base, List.of(), Optional.empty());
    if (base.isDescribed() && (base.origin().clusterId() == 0 || base.origin().revision() == 0)) {
      return end;
    }
    List<StoredObject> objects =
        catalog.store().list(catalog.names().changes(base.id())).stream()
            .filter(object -> catalog.names().place(object.name()).isPresent())
            .toList();
    List<Chunk> all = new ArrayList<>();
    try (var ahead =
        new ReadAhead<>(objects, StoredObject::size, this::remembered, o -> read(catalog, o))) {
      for (StoredObject object : objects) {
        long number = catalog.names().place(object.name()).orElseThrow().number();
        if (number != all.size() + 1) {
          String what = "is chunk %s, and chunk %s is missing before it";
          throw damaged(catalog, object.name(), what.formatted(number, all.size() + 1));
        }
        end = next(catalog, end, ahead.next());
        all.addAll(end.chunks());
      }
    } catch (E2dException e) {
      // With the wrong key the backup is useless too, and reading it reports that.
      boolean otherKey = e.code() == ErrorCode.WRONG_KEY && base.seal().isPresent();
      if (!otherKey && !Failures.isDamage(e)) {
        throw e;
      }
      return new Chain(end.base(), all, Optional.of(ended(end, e)));
    }
    return new Chain(end.base(), all, Optional.empty());
  }

  private boolean remembered(StoredObject object) {
    return known.containsKey(new Key(object.name(), object.version()));
  }

  /** Reads a chain from the store again, because a chunk can decay without a new version. */
  public Chain reread(Catalog catalog, Entry base) throws E2dException {
    known.keySet().removeIf(key -> key.name().startsWith(catalog.names().changes(base.id())));
    return follow(catalog, base);
  }

  /** Reads back a chunk that was just written. Following its chain does not read it again. */
  void readBack(Catalog catalog, String object, String sha256) throws E2dException {
    Optional<StoredObject> stored = catalog.store().find(object);
    if (stored.isEmpty() || !read(catalog, stored.get()).sha256().equals(sha256)) {
      throw damaged(catalog, object, "the store does not return what was written");
    }
  }

  /** Whether an error tells that a chain ends at a damaged chunk. */
  public static boolean isBreak(E2dException e) {
    return e.code() == ErrorCode.SNAPSHOT_DAMAGED && e.operation().equals(OPERATION);
  }

  private Chunk read(Catalog catalog, StoredObject object) throws E2dException {
    Key key = new Key(object.name(), object.version());
    Chunk chunk = known.get(key);
    if (chunk == null) {
      chunk = copies.check(catalog.store(), object.name());
      if (known.size() >= REMEMBERED) {
        known.clear();
      }
      known.put(key, chunk);
    }
    return chunk;
  }

  /** The new end of a chain, with the next chunk alone. */
  private static Chain next(Catalog catalog, Chain chain, Chunk chunk) throws E2dException {
    Chunk.Head head = chunk.head();
    // If a backup's sidecar cannot be read, the first chunk after it describes the backup.
    Entry base =
        chain.base().isDescribed()
            ? chain.base()
            : chain.base().describedBy(head.clusterId(), head.previous());
    Chain before = new Chain(base, chain.chunks(), Optional.empty());
    boolean follows =
        catalog.names().chunk(head.place()).equals(chunk.object())
            && (chunk.sealed() || base.seal().isEmpty())
            && head.clusterId() == base.origin().clusterId()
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
    // What a newer version wrote is not damaged: with a code for damage the nodes would go on
    // without it.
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
