package sh.crit.e2d.core.internal.osgi;

import java.util.List;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.HealthChecksView;

/**
 * The health of one node of the cluster.
 *
 * @param node the node's name
 * @param healthy whether it answered and every check passed
 * @param problem why it did not answer, in one line; empty if it did
 * @param checks its checks, in the order in which they ran; empty if it did not answer
 * @param sickness the health problem that impairs its member, as in {@link HealthChecksView}
 * @param assessment what its status means for an operator, as in {@link HealthChecksView}
 * @param pending what it has yet to finish, as in {@link HealthChecksView}
 */
public record NodeHealthView(
    String node,
    boolean healthy,
    String problem,
    List<HealthChecksView.Check> checks,
    String sickness,
    Assessment assessment,
    List<String> pending) {
  public NodeHealthView {
    checks = List.copyOf(checks);
  }

  /** Creates the view of a node that answered. */
  public static NodeHealthView of(String node, HealthChecksView health) {
    return new NodeHealthView(
        node,
        health.healthy(),
        "",
        health.checks(),
        health.sickness(),
        health.assessment(),
        health.pending());
  }

  /** The view of a node that did not answer. */
  public static NodeHealthView unresponsive(String node, String problem) {
    return new NodeHealthView(node, false, problem, List.of(), "", Assessment.NONE, List.of());
  }
}
