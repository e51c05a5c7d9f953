package sh.crit.e2d.brain.internal.context;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.notice.Notice;

/** Builds decisions, with the parts that all of them have in common. */
public final class DecisionBuilder {
  private final RuleContext context;
  private final Situation situation;

  public DecisionBuilder(RuleContext context, Situation situation) {
    this.context = context;
    this.situation = situation;
  }

  /**
   * Builds a decision to take the step, or to wait if the backoff after a failure has not passed.
   */
  public Decision step(NodeStatus status, String reason, Step step) {
    Memory memory = context.memory();
    if (context.nowNanos() >= memory.retries().notBeforeNanos()) {
      return decision(status, reason, Optional.of(step), List.of());
    }
    String attempt =
        Decision.NEXT_ATTEMPT
            + step.describe()
            + (memory.retries().failures() > 0
                ? " after failure " + memory.retries().failures()
                : "")
            + lastProblem();
    return decision(status, reason, Optional.empty(), List.of(WaitingState.RETRY.of(attempt)));
  }

  /** Builds the decision of a running node that has nothing to do and nothing to wait for. */
  public Decision goal(String reason) {
    return decision(NodeStatus.RUNNING, reason, Optional.empty(), List.of());
  }

  public Decision wait(NodeStatus status, String reason, List<Awaited> waitingFor) {
    List<Awaited> all = new ArrayList<>(waitingFor);
    if (context.bootstrapOverdue() && !context.etcd().running()) {
      all.add(WaitingState.OVERDUE.of());
    }
    return decision(status, reason, Optional.empty(), all);
  }

  public Decision wait(String reason, Awaited waitingFor) {
    return wait(NodeStatus.WAITING, reason, List.of(waitingFor));
  }

  /** Returns a copy of the decision that also waits for the given events. */
  public static Decision alsoWaiting(Decision decision, List<Awaited> more) {
    List<Notice> all = new ArrayList<>(decision.waits());
    all.addAll(notices(more));
    return new Decision(
        decision.situation(),
        decision.status(),
        decision.reason(),
        decision.step(),
        all,
        decision.refused(),
        decision.start(),
        decision.memory());
  }

  /** Builds a decision that refuses to proceed until the operator has solved a problem. */
  public Decision refuse(String reason, List<String> refused) {
    return refuse(reason, refused, conflict());
  }

  /** Builds a refusal that says what the operator has to do. */
  public Decision refuse(String reason, List<String> refused, Awaited waitingFor) {
    return refusal(NodeStatus.REFUSED, reason, refused, List.of(waitingFor));
  }

  /** Builds a temporary refusal, which ends when the awaited event solves the problem. */
  public Decision hold(String reason, List<String> refused, Awaited waitingFor) {
    return refusal(NodeStatus.WAITING, reason, refused, List.of(waitingFor));
  }

  /**
   * Builds a decision that keeps etcd running, but reports a conflict that only the operator can
   * solve.
   */
  public Decision contest(String reason, List<String> refused) {
    return refusal(NodeStatus.DEGRADED, reason, refused, List.of(conflict()));
  }

  private Decision refusal(
      NodeStatus status, String reason, List<String> refused, List<Awaited> waitingFor) {
    List<String> all = new ArrayList<>(refused);
    ConfigurationConflicts.all(context).stream().filter(c -> !all.contains(c)).forEach(all::add);
    return new Decision(
        situation, status, reason, Optional.empty(), notices(waitingFor), all, context.memory());
  }

  private Decision decision(
      NodeStatus status, String reason, Optional<Step> step, List<Awaited> waitingFor) {
    List<String> refused = new ArrayList<>(ConfigurationConflicts.all(context));
    refused.addAll(DuplicateMembers.lines(context));
    return new Decision(
        situation, status, reason, step, notices(waitingFor), refused, context.memory());
  }

  private Awaited conflict() {
    return situation == Situation.TWO_CLUSTERS
        ? WaitingState.SPLIT_BRAIN.of()
        : WaitingState.CONTRADICTION.of();
  }

  private static List<Notice> notices(List<Awaited> waitingFor) {
    return waitingFor.stream().map(wait -> wait.as(Notice::new)).toList();
  }

  private String lastProblem() {
    String step =
        context.seen().lastStep().filter(r -> !r.done()).map(r -> ": " + r.message()).orElse("");
    if (!step.isEmpty()) {
      return step;
    }
    return context
        .etcd()
        .process()
        .lastExit()
        .map(e -> ": etcd stopped, " + e.reason() + (e.detail().isEmpty() ? "" : ", " + e.detail()))
        .orElse("");
  }
}
