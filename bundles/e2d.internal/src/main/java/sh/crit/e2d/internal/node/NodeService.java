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
 * The running node or companion, for e2d's own commands and monitoring. Core registers it as an
 * OSGi service. Code that needs a node which manages its cluster asks for {@link ClusterManager}.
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
   * The state of this node for probes, which must not wait for any etcd. It may lack the members,
   * the alarms, the standby and some warnings.
   */
  NodeStatusView localStatus();

  /**
   * Calls discovery now; blocks until the provider has answered, at most 20 seconds. Only a {@link
   * ClusterManager} finds any peers.
   */
  DiscoveryView discover();

  /**
   * Returns what the node would do next, without doing it. Only a {@link ClusterManager} has any
   * steps.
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

  /** The health problems as in {@link #nodeStatus}, from what is known already. Never blocks. */
  List<HealthProblem> healthProblems();

  /** The restores in progress on this node, the cluster's own restore first. Never blocks. */
  List<RestoreView> restores();

  /** What this node has last measured. Never blocks. */
  Measurements measurements();

  /**
   * The space in the database of this node's etcd, as of the last check some seconds ago; empty if
   * it is not known.
   */
  Optional<SpaceView> space();

  /** Like {@link #operation(Operation, Consumer)}, without progress. */
  default OperationView operation(Operation operation) throws E2dException {
    return operation(operation, line -> {});
  }

  /**
   * Executes an operation, or returns its plan: an operation that needs a confirmation changes
   * nothing unless the current plan was confirmed. Blocks until it is done, including any preceding
   * backup; returns soon if its thread is interrupted.
   *
   * @param progress receives the progress of the backup, one line at a time, on the calling thread
   * @throws E2dException PRECONDITION_FAILED if the operation would cause damage or the
   *     confirmation is not that of the current plan, NOT_FOUND if there is no such subject, or a
   *     failure of the operation or the backup before it
   */
  OperationView operation(Operation operation, Consumer<String> progress) throws E2dException;

  /** The last operations that this node began to carry out since its core started, newest first. */
  List<PastOperationView> pastOperations();

  /**
   * Lists the other nodes that have backups newer than this one in stores that this node does not
   * see, one line each. Leaves out nodes that do not answer.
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
