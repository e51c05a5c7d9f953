package sh.crit.e2d.internal.node;

import java.util.List;

/**
 * The health of this node.
 *
 * @param healthy whether every check passed
 * @param checks the checks in the order in which they were made
 * @param sickness the health problem of this node's member, in one sentence; empty for none. A
 *     member that is merely slow still passes the checks
 * @param assessment what the status of the node means for an operator
 * @param pending the restarts, restores and other steps that the node has yet to finish
 */
public record HealthChecksView(
    boolean healthy,
    List<Check> checks,
    String sickness,
    Assessment assessment,
    List<String> pending) {
  /**
   * One check.
   *
   * @param name a stable name
   * @param passed whether it passed
   * @param detail the finding in one line
   */
  public record Check(String name, boolean passed, String detail) {}

  /** Defaults the values that earlier versions of e2d do not send. */
  public HealthChecksView {
    sickness = sickness == null ? "" : sickness;
    assessment = assessment == null ? Assessment.NONE : assessment;
    checks = List.copyOf(checks);
    pending = pending == null ? List.of() : List.copyOf(pending);
  }
}
