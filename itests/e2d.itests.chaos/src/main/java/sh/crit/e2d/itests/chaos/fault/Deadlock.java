package sh.crit.e2d.itests.chaos.fault;

import static sh.crit.e2d.itests.harness.EtcdConnection.timed;

import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.SnapshotRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Waits;

/**
 * Makes the database of an etcd stall, while it goes on voting and writing its log. A backup that
 * nobody reads keeps a transaction open, and a defragmentation waits for that with all locks.
 */
final class Deadlock {
  private static final Duration FOREVER = Duration.ofMinutes(20);
  private static final Duration NO_ANSWER = Duration.ofSeconds(1);
  private static final RangeRequest LOCAL_READ =
      RangeRequest.newBuilder().setKey(Access.FIRST).setSerializable(true).build();

  private Deadlock() {}

  /** Returns the process when its database answers no more. The end of the fault releases it. */
  static ProcessHandle cause(Scene scene, ChaosNode victim) {
    return cause(scene, victim, () -> {});
  }

  /** Does something else first, for which the backup job has to be connected already. */
  static ProcessHandle cause(Scene scene, ChaosNode victim, Runnable first) {
    ProcessHandle etcd = victim.etcd().orElseThrow();
    scene.sicken(victim);
    scene.excuses().justify(victim.name(), Excuses.HUNG_ETCD);
    EtcdConnection job = victim.connect(scene.stage().root());
    scene.atEnd(job::close);
    Waits.until("the backup job to get into " + victim.name(), job::serves);
    first.run();
    job.call(c ->
        timed(MaintenanceGrpc.newBlockingStub(c), FOREVER)
            .snapshot(SnapshotRequest.getDefaultInstance())
            .next());
    var _ =
        job.call(c ->
            timed(MaintenanceGrpc.newFutureStub(c), FOREVER)
                .defragment(DefragmentRequest.getDefaultInstance()));
    Waits.until("the database of " + victim.name() + " to stand still", () -> !answers(victim));
    return etcd;
  }

  private static boolean answers(ChaosNode node) {
    try {
      node.endpoint().range(LOCAL_READ, NO_ANSWER);
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }
}
