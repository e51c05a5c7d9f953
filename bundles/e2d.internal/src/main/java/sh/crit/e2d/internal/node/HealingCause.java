package sh.crit.e2d.internal.node;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Why a node has acted automatically on an unhealthy member. */
public enum HealingCause {
  SICK_LEADER(23),
  HUNG_ETCD(24),
  USELESS_MEMBER(25),
  DATA_DIFFERS(26);

  private final int situation;

  HealingCause(int situation) {
    this.situation = situation;
  }

  /**
   * Returns the cause that a decision acts on; empty if the decision is unrelated or only waits.
   */
  public static Optional<HealingCause> of(ExplanationView decision) {
    return Stream.of(values())
        .filter(each -> each.situation == decision.situation() && !decision.step().isEmpty())
        .findFirst();
  }

  /**
   * Returns the most recent decision for this cause whose step succeeded.
   *
   * @param decisions past decisions, newest first
   */
  public Optional<ExplanationView> lastIn(List<ExplanationView> decisions) {
    return decisions.stream()
        .filter(each -> each.situation() == situation && each.outcome().equals("done"))
        .findFirst();
  }
}
