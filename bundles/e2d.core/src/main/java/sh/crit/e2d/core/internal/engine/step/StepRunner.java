package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineErrors;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.owner.RestartPermits;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Carries out the steps that the engine has decided on, one at a time and outside the decision
 * thread. Right before it acts, each step rechecks the facts that the decision was based on.
 */
public final class StepRunner {

  /**
   * How long etcd may take to stop before it is killed. Killing it loses no data. The time is short
   * because a stopping etcd may wait for peers that are gone, and serves no clients meanwhile.
   */
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final EngineParts parts;
  private final RestartPermits permits;
  private final Turn turn;
  private final StepTable table = new StepTable();
  private volatile StepRun last;

  public StepRunner(EngineParts parts, RestartPermits permits) {
    this.parts = parts;
    this.permits = permits;
    this.turn = new Turn(parts.questions());
    new StartSteps(parts).addTo(table);
    new MembershipSteps(parts, turn).addTo(table);
    new RecoverySteps(parts).addTo(table);
    new InPlaceRestoreSteps(parts).addTo(table);
    new HealingSteps(parts).addTo(table);
    new ReplacedStop(parts).addTo(table);
    table.requireComplete();
  }

  /**
   * The result of a step.
   *
   * @param state the node's saved state, including what a failed step saved before it failed
   * @param added the member that was added, if any
   * @param failure the exception; null if the step succeeded
   */
  public record Outcome(NodeState state, Optional<Member> added, Exception failure) {}

  /** Carries out the step. A failure is returned in the outcome, not thrown. */
  public Outcome run(Step step, String name, NodeState state) {
    StepRun run = new StepRun(parts.store(), name, state);
    last = run;
    try {
      if (endsPermit(step)) {
        permits.end();
      }
      table.perform(step, run);
      return new Outcome(run.state(), run.added(), null);
    } catch (E2dException | RuntimeException | VirtualMachineError | LinkageError e) {
      return new Outcome(run.state(), Optional.empty(), EngineErrors.failure(e));
    }
  }

  private static boolean endsPermit(Step step) {
    return step instanceof Step.Leave
        || !(step instanceof Step.MembershipChange || step instanceof Step.GiveUpLeadership);
  }

  public Turn turn() {
    return turn;
  }

  /** Saves a new node state without running a step. */
  Outcome save(NodeState state, NodeState next) {
    StepRun run = new StepRun(parts.store(), state.name(), state);
    last = run;
    try {
      permits.end();
      run.save(next);
      return new Outcome(run.state(), Optional.empty(), null);
    } catch (E2dException | RuntimeException | VirtualMachineError | LinkageError e) {
      return new Outcome(run.state(), Optional.empty(), EngineErrors.failure(e));
    }
  }

  /**
   * Returns the outcome for a call of {@code run} or {@code save} that threw instead of returning.
   * The outcome includes the state that the call had saved.
   */
  Outcome lost(NodeState before, Exception failure) {
    return new Outcome(last == null ? before : last.state(), Optional.empty(), failure);
  }
}
