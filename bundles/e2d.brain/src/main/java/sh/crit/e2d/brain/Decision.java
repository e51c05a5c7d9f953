package sh.crit.e2d.brain;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.ownership.start.StartVerdict;

/**
 * The next step of a node, the reason for it, and the state to keep for the next decision.
 *
 * @param situation the situation that the rules have recognised
 * @param status what the node is doing
 * @param reason the reason for the decision, in one line
 * @param step the one thing to do now; empty to do nothing
 * @param waits what the node waits for; empty if there is a step or nothing to wait for
 * @param refused what the node refuses to do, and why
 * @param start what the ownership of the backup store means for this decision
 * @param memory the state that is passed to the next decision
 */
public record Decision(
    Situation situation,
    NodeStatus status,
    String reason,
    Optional<Step> step,
    List<Notice> waits,
    List<String> refused,
    StartVerdict start,
    Memory memory) {
  /**
   * The prefix of the message that is shown during the backoff between two attempts. The rest of
   * the message differs each time.
   */
  public static final String NEXT_ATTEMPT = "the next attempt to ";

  public Decision {
    waits = List.copyOf(waits);
    refused = List.copyOf(refused);
  }

  /** Creates a decision that does not depend on the ownership of the backup store. */
  public Decision(
      Situation situation,
      NodeStatus status,
      String reason,
      Optional<Step> step,
      List<Notice> waits,
      List<String> refused,
      Memory memory) {
    this(situation, status, reason, step, waits, refused, StartVerdict.PROCEED, memory);
  }

  public Decision because(StartVerdict verdict) {
    return new Decision(situation, status, reason, step, waits, refused, verdict, memory);
  }

  /** Returns the messages that describe what the node waits for. */
  public List<String> waitingFor() {
    return Notice.messages(waits);
  }

  /** The same decision with another step, or none. */
  public Decision withStep(Optional<Step> other) {
    return new Decision(situation, status, reason, other, waits, refused, start, memory);
  }
}
