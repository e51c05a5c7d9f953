package sh.crit.e2d.snapshot.internal.incremental.replay;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.RestoreTerms;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkCopies;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkFile;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkReader;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ReadAhead;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Store;

/**
 * Applies incremental backups (chunks) to the full backup that they follow. Chunks are downloaded
 * in advance, and each is verified completely before any of it is applied.
 */
public record Replayer(ChunkStore chunks, ChunkCopies copies) {
  /** The TTL for a lease that expired before its real TTL could be read. */
  private static final long UNKNOWN_TTL_SECONDS = 60;

  /**
   * The changes to apply.
   *
   * @param directory the directory for chunks that wait to be applied, and for large revisions
   * @param rules how the initial members of the restored cluster have agreed to apply the changes
   * @param progress receives the starting revision, and then each revision that was applied
   */
  public record Job(
      Store store, Point point, Path directory, RestoreTerms.Replay rules, LongConsumer progress) {}

  /** Returns the uncompressed size of the chunks that are needed to reach a restore point. */
  public static long bytes(Point point) {
    return needed(point, point.chain().base().origin().revision()).stream()
        .mapToLong(Chunk::bytes)
        .sum();
  }

  private static List<Chunk> needed(Point point, long begin) {
    return point.chain().chunks().stream()
        .filter(chunk -> chunk.head().to() > begin && chunk.head().from() <= point.revision())
        .toList();
  }

  /**
   * Applies the changes, and returns the revision that is reached.
   *
   * @param begin the target's current revision, which may be later than the backup's metadata says
   * @throws E2dException SNAPSHOT_DAMAGED, whose message identifies the bad chunk, or the revision
   *     whose replay gave a different result
   */
  public long replay(Job job, EtcdChanges.Replay target, long begin) throws E2dException {
    Run run = new Run(target, begin, job);
    job.progress().accept(begin);
    List<Chunk> needed = needed(job.point(), begin);
    try (ChunkCopies.Kept kept = copies.take();
        ChunkFile file = new ChunkFile(job.directory(), Long.MAX_VALUE);
        var ahead =
            new ReadAhead<>(
                job.store().url(job.store().newest()),
                needed,
                Chunk::bytes,
                kept::has,
                chunk -> kept.has(chunk) ? kept.copies().get(chunk) : download(job, chunk, file))) {
      for (int i = 0; i < needed.size(); i++) {
        run.ttls.clear();
        ahead.next().drainTo(run, job.directory());
      }
    }
    run.demandReached();
    return run.reached;
  }

  private ChunkFile.Copy download(Job job, Chunk chunk, ChunkFile file) throws E2dException {
    ChunkFile.Copy copy = file.download(chunks, job.store(), chunk.object());
    if (!copy.chunk().equals(chunk)) {
      String url = job.store().url(chunk.object());
      throw damaged(
          job.point(), chunk.head().from(), "is in a chunk that was replaced meanwhile: " + url);
    }
    return copy;
  }

  static void require(Point point, long expected, long found) throws E2dException {
    if (found != expected) {
      throw damaged(point, expected, "became revision " + found);
    }
  }

  private static E2dException damaged(Point point, long revision, String what) {
    return new E2dException(
        ErrorCode.SNAPSHOT_DAMAGED,
        "snapshot.replay",
        point.id(),
        "the changes after backup %s cannot be replayed: revision %s %s"
            .formatted(point.chain().base().id(), revision, what));
  }

  private static final class Run implements ChunkReader.Sink {
    private final EtcdChanges.Replay replay;
    private final Point point;
    private final Map<Long, Long> ttls = new HashMap<>();
    private final LongConsumer progress;
    private final boolean regrants;
    private long reached;

    Run(EtcdChanges.Replay replay, long begin, Job job) {
      this.progress = job.progress();
      this.regrants = job.rules() == RestoreTerms.Replay.LATEST_TTL;
      this.replay = replay;
      this.reached = begin;
      this.point = job.point();
    }

    @Override
    public void lease(long id, long ttlSeconds) {
      ttls.put(id, ttlSeconds);
    }

    /**
     * Skips revisions that the backup already contains, which may be more than its metadata says.
     */
    @Override
    public boolean wants(long revision) {
      return revision > reached && revision <= point.revision();
    }

    @Override
    public void revision(Revision revision) throws E2dException {

      for (Change change : revision.changes()) {
        if (change instanceof Put put && put.lease() != 0) {
          grant(put.lease(), ttls.getOrDefault(put.lease(), 0L));
        }
      }
      require(point, revision.number(), applied(revision));

      reached = revision.number();
      progress.accept(reached);
    }

    private void grant(long lease, long ttlSeconds) throws E2dException {
      if (ttlSeconds > 0 && regrants) {
        replay.regrant(lease, ttlSeconds);
      } else {
        replay.grant(lease, ttlSeconds > 0 ? ttlSeconds : UNKNOWN_TTL_SECONDS);
      }
    }

    private long applied(Revision revision) throws E2dException {
      try {
        return replay.apply(revision);
      } catch (E2dException e) {
        Failures.rethrowUnless(e, ErrorCode.PRECONDITION_FAILED);
        throw damaged(point, revision.number(), "does not follow the state before it");
      }
    }

    void demandReached() throws E2dException {
      if (reached < point.revision()) {
        throw damaged(point, reached + 1, "is missing");
      }
      if (reached > point.revision() && point.exact()) {
        throw new E2dException(
            ErrorCode.NOT_FOUND,
            "snapshot.replay",
            point.id(),
            "backup %s begins at revision %s and cannot return to %s; specify it without a revision, or an earlier backup"
                .formatted(point.chain().base().id(), reached, point.revision()));
      }
    }
  }
}
