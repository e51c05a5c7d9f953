package sh.crit.e2d.core.internal.osgi;

import java.util.List;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.operation.Operation;

/**
 * Checks and restarts the nodes of the cluster, through this node. An OSGi service, registered
 * while the core and gossip bundles are active.
 *
 * <p>May be called from any thread. Each call blocks until the nodes have answered or timed out.
 */
public interface Nodes {
  /**
   * Runs the health checks concurrently on all members of the cluster and all other recently active
   * nodes. The result includes nodes that do not answer. This node comes first, then the others by
   * name.
   */
  List<NodeHealthView> health();

  /**
   * Runs the health checks of one node.
   *
   * @param node the node's name
   * @throws E2dException NOT_FOUND if no node has that name, PRECONDITION_FAILED if several do
   */
  NodeHealthView health(String node) throws E2dException;

  /**
   * Restarts the etcd of one node, like {@link Operation.Kind#RESTART} on that node. Blocks until
   * that etcd serves again.
   *
   * @param node the node's name
   * @return what was done, one line each
   * @throws E2dException as {@link #health(String)}, and if the node refuses, fails or does not
   *     answer. A node that does not answer may still have restarted etcd
   */
  List<String> restart(String node) throws E2dException;

  /**
   * Restarts etcd on all members, one at a time and the leader last. Stops at the first failure;
   * the error lists the nodes that were already restarted.
   *
   * @param progress receives a line for each node that is done
   * @return what was done, one line for each node
   * @throws E2dException as {@link #restart(String)}; PRECONDITION_FAILED, without any restart, if
   *     a member cannot be reached
   */
  List<String> restartAll(Consumer<String> progress) throws E2dException;
}
