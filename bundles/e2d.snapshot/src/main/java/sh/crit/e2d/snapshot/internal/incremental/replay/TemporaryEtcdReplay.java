package sh.crit.e2d.snapshot.internal.incremental.replay;

import java.time.Duration;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Replays incremental backups in a temporary etcd, if e2d cannot write them directly to the
 * database file. That takes about a millisecond per revision, and leases can expire meanwhile.
 *
 * <p>A database cannot be written directly if it has an unknown format, or a value of more than 11
 * MiB. If the changes have used more than 1,000 leases, the leases without keys are left out,
 * unless they are known to be alive.
 */
public record TemporaryEtcdReplay(Replayer replayer, EtcdCluster cluster, EtcdChanges changes) {
  private static final Duration DEADLINE = EtcdRestore.TemporaryEtcd.NO_DEADLINE;

  /**
   * Replays changes as {@link Replayer#replay} does, and then runs {@code work} while the leases
   * are kept alive.
   *
   * @throws E2dException as for that method, or REFUSED_FOR_NOW if a lease has expired meanwhile
   */
  public <T> T replay(Replayer.Job job, String endpoint, Failures.Attempt<T> work)
      throws E2dException {
    try (EtcdChanges.Replay replay = changes.replay(endpoint, DEADLINE)) {
      try {
        long reached = replayer.replay(job, replay, revision(endpoint));
        T result = work.run();
        // Check the revision again. If a lease expired while the work copied the database, the copy
        // contains an extra revision.
        Replayer.require(job.point(), reached, revision(endpoint));
        return result;
      } catch (E2dException e) {
        Failures.rethrowUnless(e, ErrorCode.SNAPSHOT_DAMAGED, ErrorCode.NOT_FOUND);
        throw replay.hasLostLease() ? stalled(job.point(), e) : e;
      }
    }
  }

  private long revision(String endpoint) throws E2dException {
    return cluster.status(endpoint, DEADLINE).revision();
  }

  private static E2dException stalled(Point point, E2dException symptom) {
    return new E2dException(
        ErrorCode.REFUSED_FOR_NOW,
        "snapshot.replay",
        point.id(),
        ("a lease expired while the changes after backup %s were replayed, because"
                + " etcd or this machine stalled; the changes are not damaged, so try again")
            .formatted(point.chain().base().id()),
        symptom);
  }
}
