package sh.crit.e2d.snapshot.internal.incremental.chain;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames.Place;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.merge.MergedChunks;
import sh.crit.e2d.snapshot.internal.pipeline.CountedInput;
import sh.crit.e2d.snapshot.internal.pipeline.CountedOutput;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/**
 * Copies the changes recorded after a backup to another store that has a copy of that backup. The
 * changes are copied unaltered and one chunk (stored object) at a time, so that the target has a
 * valid chain of chunks at any time. Chunks that the target already has are kept.
 *
 * <p>May be called from any thread, but only one copy to a store may run at a time.
 */
public record ChainCopy(Chains chains, ChunkStore chunks) {
  private static final Logger LOG = LoggerFactory.getLogger(ChainCopy.class);
  private static final String OPERATION = "snapshot.copy";
  private static final int ATTEMPTS = 2;

  /** A damaged chunk is preserved under its name plus this suffix, outside the chain. */
  private static final String ASIDE = ".damaged";

  /**
   * Copies the chunks that the target store lacks.
   *
   * @param original the backup in the source store
   * @param base the backup in the target store
   * @return the last revision of the chain in the target store
   * @throws E2dException PRECONDITION_FAILED if different changes follow the backup in the target
   *     store
   */
  public long run(
      Catalog from, Entry original, Catalog there, Entry base, Consumer<String> progress)
      throws E2dException {
    Chain chain = chains.follow(from, original);
    chain.broken().ifPresent(why -> progress.accept(why.getMessage()));
    Chain present = new Chains(chunks).follow(there, base);
    requireSame(from, chain, there, present);
    long common = present.length();
    for (Chunk chunk : chain.chunks()) {
      if (chunk.place().last() > common) {
        copy(from, chunk, there);
      }
    }
    long reach = Math.max(chain.reach(), present.reach());
    if (chain.hasChunks()) {
      progress.accept(
          "the changes after backup %s exist there up to revision %s".formatted(base.id(), reach));
    }
    return reach;
  }

  /** Checks that one chain is a prefix of the other, regardless of how each is merged. */
  private void requireSame(Catalog from, Chain chain, Catalog there, Chain present)
      throws E2dException {
    long common = Math.min(chain.length(), present.length());
    if (common > 0 && !sha256(from, chain, common).equals(sha256(there, present, common))) {
      Set<String> known = chain.chunks().stream().map(Chunk::sha256).collect(Collectors.toSet());
      Chunk other =
          present.chunks().stream()
              .filter(chunk -> !known.contains(chunk.sha256()))
              .findFirst()
              .orElseThrow();
      throw refused(there.store(), other.object());
    }
  }

  /**
   * Returns the hash of the chunk with the given number, as recorded before any merging. This hash
   * also covers all earlier chunks.
   */
  private String sha256(Catalog catalog, Chain chain, long number) throws E2dException {
    Chunk holder =
        chain.chunks().stream()
            .filter(chunk -> chunk.place().last() >= number)
            .findFirst()
            .orElseThrow();
    Place whole = holder.place();
    Place part = new Place(whole.base(), whole.number(), whole.from(), number);
    return part.equals(whole)
        ? holder.sha256()
        : chunks.check(catalog.store(), catalog.names().chunk(part)).sha256();
  }

  /**
   * Copies a chunk and reads it back. A damaged copy is deleted, so that the next attempt can
   * replace it.
   */
  private void copy(Catalog from, Chunk chunk, Catalog there) throws E2dException {
    String object = there.names().chunk(chunk.place());
    Store store = there.store();
    Optional<Condition> space = writeCondition(store, object, chunk);
    if (space.isEmpty()) {
      return;
    }
    Condition condition = space.get();
    for (int attempt = 1; ; attempt++) {
      StoredObject copied = transfer(from.store(), chunk.object(), store, object, condition);
      try {
        if (chunks.check(store, object).sha256().equals(chunk.sha256())) {
          return;
        }
        throw UnusableObjectException.damaged(
                from.store().url(chunk.object()), "has changed during the copy")
            .error();
      } catch (E2dException e) {
        if (!Failures.isDamage(e)) {
          throw e;
        }
        if (attempt == ATTEMPTS) {
          store.delete(object);
          // Check the source chunk too, so that the error blames it if it is corrupt.
          chunks.check(from.store(), chunk.object());
          throw e;
        }
        LOG.warn("the chunk is copied again: {}", e.getMessage());
      }
      condition = Condition.unchanged(copied);
    }
  }

  /**
   * Returns the condition for writing the chunk; empty if the store already has it. If the object
   * at its name is damaged, that object is first preserved under another name. If the object
   * belongs to another chain, this method fails without touching it.
   */
  private Optional<Condition> writeCondition(Store store, String object, Chunk chunk)
      throws E2dException {
    Optional<StoredObject> left = store.find(object);
    if (left.isEmpty()) {
      return Optional.of(Condition.ABSENT);
    }
    try {
      if (chunks.check(store, object).sha256().equals(chunk.sha256())) {
        return Optional.empty();
      }
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.SNAPSHOT_DAMAGED);
      LOG.warn("{}; it is kept as {}", e.getMessage(), store.url(object + ASIDE));
      store.copy(object, object + ASIDE, Condition.NONE);
      return Optional.of(Condition.unchanged(left.get()));
    }
    throw refused(store, object);
  }

  private static StoredObject transfer(
      Store from, String object, Store to, String copy, Condition condition) throws E2dException {
    String url = from.url(object);
    try (InputStream in = new CountedInput(MergedChunks.open(from, object), url);
        Upload upload = to.write(copy)) {
      in.transferTo(new CountedOutput(upload.stream(), to.url(copy)));
      return upload.complete(condition);
    } catch (IOException e) {
      throw Failures.of(OPERATION, url, e);
    }
  }

  private static E2dException refused(Store store, String object) {
    String url = store.url(object);
    return Failures.about(
        ErrorCode.PRECONDITION_FAILED,
        OPERATION,
        url,
        "different changes follow the backup there; they are not overwritten. Copy to"
            + " another URL, or move them away");
  }
}
