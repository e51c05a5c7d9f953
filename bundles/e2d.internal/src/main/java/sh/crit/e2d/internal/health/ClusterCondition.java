package sh.crit.e2d.internal.health;

import java.util.stream.Stream;
import sh.crit.e2d.internal.node.Assessment;

/** The state of the cluster in a word or two. Scripts match these words. */
public enum ClusterCondition {
  /** Clients can write, and no problem is known. */
  HEALTHY("Healthy"),
  /** Clients can write, but something needs attention. */
  DEGRADED("Degraded"),
  /** Clients cannot write, as is intended on a standby. */
  READ_ONLY("Read-only"),
  /** The node cannot find out whether clients can write. */
  POSSIBLY_UNAVAILABLE("Possibly unavailable"),
  /** Clients cannot write, at least not through this node. */
  UNAVAILABLE("Unavailable");

  private final String text;

  ClusterCondition(String text) {
    this.text = text;
  }

  /** The condition of an assessment. One that is missing or unknown leaves the writes open. */
  public static ClusterCondition of(Assessment assessment) {
    return Stream.of(values())
        .filter(each -> each.text.equals(assessment.condition()))
        .findAny()
        .orElse(POSSIBLY_UNAVAILABLE);
  }

  public String text() {
    return text;
  }

  public boolean isOutage() {
    return this == POSSIBLY_UNAVAILABLE || this == UNAVAILABLE;
  }
}
