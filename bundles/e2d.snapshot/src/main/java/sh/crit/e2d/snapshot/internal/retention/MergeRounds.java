package sh.crit.e2d.snapshot.internal.retention;

import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.incremental.merge.ChunkMerger;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.schedule.Schedule;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.snapshot.internal.store.KnownStore;

/**
 * The scheduled job that merges small incremental backups (chunks) into larger ones. It makes no
 * requests to the store while the cluster is idle. Not thread-safe.
 */
public final class MergeRounds implements Schedule.Work {

  private final KnownStore known;
  private final ChunkMerger merger;
  private final OwnMember member;
  private final LongSupplier recorded;
  private final BooleanSupplier leads;
  private long settledAt = -1;

  /**
   * @param recorded supplies the last etcd revision that this node has written to the store
   */
  public MergeRounds(
      KnownStore known,
      ChunkMerger merger,
      OwnMember member,
      LongSupplier recorded,
      BooleanSupplier leads) {
    this.known = known;
    this.merger = merger;
    this.member = member;
    this.recorded = recorded;
    this.leads = leads;
  }

  public Schedule.Job job() {
    return new Schedule.Job(
        "merging of changes",
        ChunkMerger.INTERVAL,
        ChunkMerger.INTERVAL,
        leads,
        this,
        this::planned);
  }

  /**
   * Clears any reported merge problem when this node stops merging, because the node would not
   * notice when the problem is resolved.
   */
  private void planned(Optional<Instant> next) {
    if (next.isEmpty()) {

      known.status().recordResult(Topic.MERGING, "");
    }
  }

  @Override
  public void run() throws E2dException {
    long revision = recorded.getAsLong();
    if (revision == 0 || revision == settledAt) {
      return;
    }
    long cluster = member.status().clusterId();
    try (Catalog catalog = known.open()) {
      settledAt = merger.run(catalog, cluster) ? revision : -1;
      known.status().recordResult(Topic.MERGING, merger.problem().orElse(""));
    } catch (E2dException e) {
      known.status().recordResult(Topic.MERGING, e.getMessage());
      throw e;
    }
  }
}
