package sh.crit.e2d.core.internal.osgi;

import java.util.List;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.HealthChecksView;

/**
 * The health of one of several nodes.
 *
 * @param node its name
 * @param healthy whether it answered and every check passed
 * @param problem why it did not answer, in one line; empty if it did
 * @param checks its checks, in their order; empty without an answer
 * @param sickness as in {@link HealthChecksView}
 * @param assessment as in {@link HealthChecksView}
 */
public record NodeHealthView(
    String node,
    boolean healthy,
    String problem,
    List<HealthChecksView.Check> checks,
    String sickness,
    Assessment assessment) {
  public NodeHealthView {
    checks = List.copyOf(checks);
  }

  /** The answer of a node. */
  public static NodeHealthView of(String node, HealthChecksView health) {
    return new NodeHealthView(
        node, health.healthy(), "", health.checks(), health.sickness(), health.assessment());
  }

  /** The view of a node that did not answer. */
  public static NodeHealthView unresponsive(String node, String problem) {
    return new NodeHealthView(node, false, problem, List.of(), "", Assessment.NONE);
  }
}
