package sh.crit.e2d.snapshot.internal.incremental.chunk;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Store;

/**
 * Keeps local copies of the chunks (stored batches of changes) that are checked during the search
 * for a state to restore, so that the restore need not download, unpack and hash them again. A
 * chunk without a copy is simply downloaded again. Thread-safe.
 *
 * <p>The copies take at most a quarter of the free space, in an unnamed file. If no restore
 * follows, they are freed within about ten minutes.
 */
public final class ChunkCopies {
  /**
   * The copies take at most 1/SHARE of the free space. The node may end up joining a cluster
   * instead of restoring, and then needs the space.
   */
  private static final int SHARE = 4;

  private final ChunkStore chunks;
  private Kept kept;
  private int searches;
  private boolean used;

  /** The cached chunks and their file. The caller of {@code take} must close them. */
  public record Kept(ChunkFile file, Map<Chunk, ChunkFile.Copy> copies) implements AutoCloseable {
    public boolean has(Chunk chunk) {
      return copies.containsKey(chunk);
    }

    @Override
    public void close() {
      file.close();
    }
  }

  public ChunkCopies(ChunkStore chunks) {
    this.chunks = chunks;
  }

  public ChunkStore chunks() {
    return chunks;
  }

  /**
   * Runs a search for a state that is likely to be restored, and keeps the chunks that it reads.
   */
  public <T> T keeping(Failures.Attempt<T> search) throws E2dException {
    count(1);
    try {
      return search.run();
    } finally {
      count(-1);
    }
  }

  private synchronized void count(int more) {
    searches += more;
    used = true;
  }

  /**
   * Like {@link ChunkStore#check}, but also keeps a copy of the chunk while a search is running.
   */
  public Chunk check(Store store, String object) throws E2dException {
    Optional<Kept> into = wanted();
    if (into.isEmpty()) {
      return chunks.check(store, object);
    }
    ChunkFile.Copy copy = into.get().file().download(chunks, store, object);
    if (copy.isWhole()) {
      into.get().copies().put(copy.chunk(), copy);
    }
    return copy.chunk();
  }

  private synchronized Optional<Kept> wanted() {
    return searches == 0 ? Optional.empty() : Optional.of(current());
  }

  private synchronized Kept current() {
    if (kept == null) {
      ChunkFile file = new ChunkFile(chunks.spool(), DiskReserve.spare(chunks.spool(), 0) / SHARE);
      kept = new Kept(file, new ConcurrentHashMap<>());
    }
    return kept;
  }

  /** Hands over all copies. */
  public synchronized Kept take() {
    Kept taken = current();
    kept = null;
    return taken;
  }

  /** Frees the space of the copies. */
  public void drop() {
    take().close();
  }

  /** Frees the space of the copies unless there was a search since the last call. */
  public synchronized void tidy() {
    if (kept != null && !used && searches == 0) {
      drop();
    }
    used = false;
  }
}
