package sh.crit.e2d.core.internal.osgi;

import java.util.List;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.operation.Operation;

/**
 * The nodes of the cluster, reached through this one. An OSGi service, registered while core and
 * gossip are active.
 *
 * <p>Threading: any thread; blocks until the nodes have answered or timed out.
 */
public interface Nodes {
  /**
   * Runs the checks of all nodes at the same time: all members of the cluster and all nodes that
   * were recently active, also those that do not answer. This node comes first, then the others by
   * name.
   */
  List<NodeHealthView> health();

  /**
   * Runs the checks of one node.
   *
   * @param node its name
   * @throws E2dException NOT_FOUND if there is no such node, PRECONDITION_FAILED if there are
   *     several
   */
  NodeHealthView health(String node) throws E2dException;

  /**
   * Restarts the etcd of one node, like {@link Operation.Kind#RESTART} on that node. Blocks until
   * it serves again.
   *
   * @param node its name
   * @return what was done, one line each
   * @throws E2dException as {@link #health(String)}, and if the node refuses, fails or does not
   *     answer; without an answer it may have restarted etcd nevertheless
   */
  List<String> restart(String node) throws E2dException;

  /**
   * Restarts the etcds of all members, one at a time, the leader's last. Stops at the first
   * failure; the error lists the nodes that were restarted before.
   *
   * @param progress receives a line for each node that is done
   * @return what was done, one line for each node
   * @throws E2dException as {@link #restart(String)}; PRECONDITION_FAILED, without any restart, if
   *     a member cannot be reached
   */
  List<String> restartAll(Consumer<String> progress) throws E2dException;
}
