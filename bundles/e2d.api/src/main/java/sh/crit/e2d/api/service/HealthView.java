package sh.crit.e2d.api.service;

import java.util.List;

/**
 * The health of this node.
 *
 * @param healthy whether every check passed
 * @param checks the checks in the order in which they were made
 * @param sickness the ailment that impairs its member, in one sentence; empty for none. A member
 *     that is merely slow passes the checks
 */
public record HealthView(boolean healthy, List<Check> checks, String sickness) {
  /**
   * One check.
   *
   * @param name a stable name
   * @param passed whether it passed
   * @param detail the finding in one line
   */
  public record Check(String name, boolean passed, String detail) {}

  /** Answers of earlier versions have no sickness. */
  public HealthView {
    sickness = sickness == null ? "" : sickness;
    checks = List.copyOf(checks);
  }

  /** Without a sickness. */
  public HealthView(boolean healthy, List<Check> checks) {
    this(healthy, checks, "");
  }
}
