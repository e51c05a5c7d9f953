package sh.crit.e2d.internal.node;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.api.service.HealthView;
import sh.crit.e2d.api.service.StatusView;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.operation.PastOperationView;
import sh.crit.e2d.internal.snapshot.RestoreView;

/**
 * The running node or companion, for e2d's own commands and monitoring. The core bundle registers
 * it as an OSGi service. A companion only observes an externally managed etcd, so code that needs
 * to manage the cluster asks for {@link ClusterManager}.
 *
 * <p>Threading: every method may be called from any thread; those that use etcd block for up to a
 * few seconds. Errors: if etcd cannot be reached, the result shows that; there is no exception,
 * unless the method declares one.
 */
public interface NodeService extends Appliance {
  /** The state of this node. */
  NodeStatusView nodeStatus();

  @Override
  default StatusView status() {
    NodeStatusView all = nodeStatus();
    return new StatusView(
        all.node(),
        all.clusterId(),
        all.members(),
        all.leader(),
        all.etcdVersion(),
        all.clientUrl(),
        all.warnings(),
        all.alarms());
  }

  /**
   * Returns the state of this node without waiting for any etcd, as health probes require. The
   * result may lack the members, the alarms, the standby role and some warnings.
   */
  NodeStatusView localStatus();

  /**
   * Calls discovery now; blocks until the provider has answered, at most 20 seconds. Only a {@link
   * ClusterManager} finds any peers.
   */
  DiscoveryView discover();

  /**
   * Returns what the node would do next, without doing it. Only a {@link ClusterManager} plans any
   * actions.
   */
  PlanView plan();

  /**
   * The last decisions that changed anything, newest first. Only a {@link ClusterManager} makes
   * any.
   *
   * @param limit the maximum number, at least 1
   */
  List<ExplanationView> explain(int limit);

  /** Checks this node and its view of the cluster now. */
  HealthChecksView healthChecks();

  @Override
  default HealthView health() {
    return new HealthView(healthChecks().healthy());
  }

  /**
   * Returns the health problems as in {@link #nodeStatus}, using only cached data. Never blocks.
   */
  List<HealthProblem> healthProblems();

  /**
   * The restores in progress on this node, starting with the restore of its cluster. Never blocks.
   */
  List<RestoreView> restores();

  /** What this node has last measured. Never blocks. */
  Measurements measurements();

  /**
   * The space usage of the local etcd's database, as checked a few seconds ago; empty if unknown.
   */
  Optional<SpaceView> space();

  /** Like {@link #operation(Operation, Consumer)}, without progress. */
  default OperationView operation(Operation operation) throws E2dException {
    return operation(operation, line -> {});
  }

  /**
   * Executes an operation. If it needs a confirmation and the current plan was not confirmed, this
   * only returns the plan. Blocks until the operation and any preceding backup are done; returns
   * soon if the thread is interrupted.
   *
   * @param progress receives the progress of the backup, one line at a time, on the calling thread
   * @throws E2dException PRECONDITION_FAILED if the operation would cause damage or the
   *     confirmation does not match the current plan, NOT_FOUND if the operation's subject does not
   *     exist, or the error of the operation or its backup
   */
  OperationView operation(Operation operation, Consumer<String> progress) throws E2dException;

  /** The latest operations that this node has begun since its core bundle started, newest first. */
  List<PastOperationView> pastOperations();

  /**
   * Lists the other nodes that see a backup newer than the given one, in a store that this node
   * does not see. Returns one line per node, and omits nodes that do not answer.
   *
   * @param backup the ID of a backup
   * @throws E2dException NOT_FOUND if there is no such backup
   */
  List<String> newerBackups(String backup) throws E2dException;

  /**
   * Stops etcd, then returns; after that e2d shuts down.
   *
   * @throws E2dException if etcd did not stop
   */
  void shutdown() throws E2dException;
}
