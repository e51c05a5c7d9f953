package sh.crit.e2d.core.internal.engine;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.notice.Notice;

/**
 * The engine's recent decisions, without repetitions, for {@code e2d explain}, the log and the
 * audit log. Written on the decision thread, and may be read from any thread.
 */
final class DecisionHistory {
  /** Uses the engine's logger name, because operators set the level of these lines by that name. */
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

  private static final int KEPT = 200;

  /**
   * Matches measured values, such as durations and percentages, in a reason or an error message.
   * They are ignored when decisions are compared.
   */
  private static final Pattern MEASURED =
      Pattern.compile("\\d+\\.\\d{4,}|\\d+ (m?s\\b|%|revisions|times)");

  private final Deque<ExplanationView> entries = new ArrayDeque<>();
  private Optional<Decision> last = Optional.empty();
  private String lastSummary = "";
  private String lastStep = "";
  private long round;
  private boolean served;
  private Optional<AuditEntry> audited = Optional.empty();

  /** Counts a round of the control loop. Records and logs its decision if that has changed. */
  void decided(Instant time, EngineState state) {
    round++;
    Decision decision = state.decision();
    audited =
        decision
            .step()
            .filter(step -> !isRoutine(step))
            .map(step -> AuditEntry.ofAction(step.describe(), decision.reason()));
    audited.ifPresent(Auditing.log()::append);
    if (add(time, decision, () -> FactLines.of(state.seen(), state.atNanos()))) {
      LOG.atInfo()
          .addKeyValue("member", state.seen().self().name())
          .addKeyValue("round", round)
          .addKeyValue("situation", decision.situation().number())
          .addKeyValue("status", decision.status())
          .addKeyValue("step", decision.step().map(Step::describe).orElse("none"))
          .addKeyValue("waitingFor", decision.waitingFor())
          .addKeyValue("refused", decision.refused())
          .addKeyValue("codes", decision.waits().stream().map(Notice::code).distinct().toList())
          .log(decision.reason());
    }
    if (!served && decision.status() == NodeStatus.RUNNING) {
      served = true;
      LOG.info("etcd is ready for clients at {}", state.seen().self().clientUrl());
    }
  }

  /** Whether a step only prepares another one or starts etcd, and so is not audited. */
  private static boolean isRoutine(Step step) {
    return step instanceof Step.StartExisting
        || step instanceof Step.Vote
        || step instanceof Step.Uncommit
        || step instanceof Step.Prepare
        || step instanceof Step.Prove
        || step instanceof Step.MarkRestored;
  }

  /** Records the outcome of a step. {@code failure} is null if the step succeeded. */
  void ended(String member, Step step, Exception failure) {
    outcome(failure == null ? "done" : EngineErrors.line(failure));
    audited
        .map(entry -> failure == null ? entry.done() : entry.failed(failure))
        .ifPresent(Auditing.log()::append);
    audited = Optional.empty();
    if (failure != null && !EngineErrors.code(failure).retryable()) {
      LOG.atWarn()
          .addKeyValue("member", member)
          .addKeyValue("operation", EngineErrors.operation(failure))
          .log("could not {}: {}", step.describe(), EngineErrors.line(failure));
    }
  }

  /**
   * Adds the decision if it differs from the last one, and returns whether it was added. Retrying a
   * step, or pausing between its attempts, does not count as a difference.
   */
  private synchronized boolean add(Instant time, Decision decision, Supplier<List<String>> facts) {
    Optional<Decision> before = last;
    last = Optional.of(decision);
    if (before.filter(b -> isRepetition(b, decision)).isPresent()) {
      return false;
    }
    String essence =
        decision.situation()
            + "|"
            + decision.status()
            + "|"
            + settled(decision.reason())
            + "|"
            + decision.refused()
            + "|"
            + (decision.step().isEmpty() ? settled(decision.waitingFor()) : "");
    String step = decision.step().map(Step::describe).orElse("");
    boolean newStep = !step.isEmpty() && !step.equals(lastStep);
    if (essence.equals(lastSummary) && !newStep) {
      return false;
    }
    lastSummary = essence;
    lastStep = step;
    append(
        new ExplanationView(
            round,
            time.toString(),
            decision.situation().number(),
            step,
            decision.reason(),
            decision.waitingFor(),
            "",
            facts.get()));
    return true;
  }

  /** Adds a step that the operator requested. The next decision is then added even if unchanged. */
  synchronized void ordered(Instant time, Step step) {
    last = Optional.empty();
    lastSummary = "";
    lastStep = "";
    append(
        new ExplanationView(
            round,
            time.toString(),
            Situation.NONE.number(),
            step.describe(),
            "ordered",
            List.of(),
            "",
            List.of()));
  }

  private void append(ExplanationView entry) {
    entries.addFirst(entry);
    while (entries.size() > KEPT) {
      entries.removeLast();
    }
  }

  /**
   * Whether two decisions have exactly the same content. This check is fast, and avoids the slower
   * comparison in nearly all rounds of a healthy node.
   */
  private static boolean isRepetition(Decision one, Decision other) {
    return one.situation() == other.situation()
        && one.status() == other.status()
        && one.reason().equals(other.reason())
        && one.waitingFor().equals(other.waitingFor())
        && one.refused().equals(other.refused())
        && one.step().equals(other.step());
  }

  /** Returns the conditions that a decision waits for, without the parts that vary per attempt. */
  private static List<String> settled(List<String> waitingFor) {
    return waitingFor.stream()
        .filter(w -> !w.startsWith(Decision.NEXT_ATTEMPT))
        .map(DecisionHistory::settled)
        .toList();
  }

  private static String settled(String words) {
    return MEASURED.matcher(words).replaceAll("#");
  }

  /** Adds the outcome to the newest entry. */
  private synchronized void outcome(String outcome) {
    ExplanationView e = entries.removeFirst();
    entries.addFirst(
        new ExplanationView(
            e.round(),
            e.time(),
            e.situation(),
            e.step(),
            e.reason(),
            e.waitingFor(),
            outcome,
            e.facts()));
  }

  synchronized List<ExplanationView> newest(int limit) {
    return entries.stream().limit(limit).toList();
  }
}
