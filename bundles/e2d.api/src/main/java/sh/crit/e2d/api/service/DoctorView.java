package sh.crit.e2d.api.service;

import java.util.List;
import java.util.Objects;

/**
 * The findings of {@code e2d doctor}. Plugins need only {@link Result}, with which a discovery
 * provider gives the severity of its advice.
 *
 * @param running whether a running node answered; if not, the checks used only the configuration
 */
public record DoctorView(boolean running, List<Finding> findings) {
  public DoctorView {
    findings = List.copyOf(findings);
  }

  /**
   * The result of one check.
   *
   * @param node the node that ran the check, or should have run it
   * @param check the name of the check, which is stable
   * @param remedy what the operator can do; empty if the check has passed
   */
  public record Finding(String node, String check, Result result, String detail, String remedy) {
    public Finding {
      Objects.requireNonNull(node, "node");
      Objects.requireNonNull(check, "check");
      Objects.requireNonNull(detail, "detail");
      Objects.requireNonNull(result, "result");
      remedy = result == Result.PASSED ? "" : Objects.requireNonNull(remedy, "remedy");
    }
  }

  /** The outcome of a check. */
  public enum Result {
    PASSED,
    /** The cluster works, but has little safety margin. */
    WARNING,
    FAILED,
    /** The check could not be run, so the checked item may or may not be healthy. */
    UNCHECKED
  }

  /** The number of findings with this result. */
  public long count(Result result) {
    return findings.stream().filter(finding -> finding.result() == result).count();
  }

  /** Whether no check has failed. */
  public boolean passed() {
    return count(Result.FAILED) == 0;
  }
}
