package sh.crit.e2d.core.internal.engine.step;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.core.internal.engine.step.StepRunner.Outcome;

/**
 * Holds the engine's single piece of work in progress: a step, or a change of the saved state. Even
 * after an OutOfMemoryError at any point, the slot is never occupied by work that did not start,
 * and no outcome is lost. Used on the decision thread only.
 */
public final class StepSlot {
  private final Scheduler scheduler;
  private final StepRunner runner;
  private final Runnable onEnd;
  private Optional<Work> current = Optional.empty();

  /** Null until the work has ended. */
  private Scheduler.Result<Outcome> result;

  private record Work(
      Optional<Step> step,
      NodeState before,
      Consumer<Outcome> then,
      CompletableFuture<Void> over) {}

  /**
   * @param onEnd called when the work has ended; it should call {@link #settle}
   */
  public StepSlot(Scheduler scheduler, StepRunner runner, Runnable onEnd) {
    this.scheduler = scheduler;
    this.runner = runner;
    this.onEnd = onEnd;
  }

  public boolean isFree() {
    return current.isEmpty();
  }

  public boolean hasStep() {
    return current.flatMap(Work::step).isPresent();
  }

  /** Completes when the current work has ended and {@code settle} has passed on its outcome. */
  public CompletableFuture<Void> whenFree() {
    return current.map(Work::over).orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  public void run(Step step, String name, NodeState before, Consumer<Outcome> then) {
    begin(Optional.of(step), before, () -> runner.run(step, name, before), then);
  }

  public void save(NodeState before, UnaryOperator<NodeState> change, Consumer<Outcome> then) {
    begin(Optional.empty(), before, () -> runner.save(before, change.apply(before)), then);
  }

  private void begin(
      Optional<Step> step, NodeState before, Callable<Outcome> work, Consumer<Outcome> then) {
    Optional<Work> next = Optional.of(new Work(step, before, then, new CompletableFuture<>()));
    String name = step.map(Step::describe).orElse("save the state");
    if (step.map(StepSlot::isBrief).orElse(true)) {
      scheduler.callBrief(name, work, this::ended);
    } else {
      scheduler.call(name, work, this::ended);
    }
    current = next;
  }

  /** Whether a step always ends quickly. Other steps may read, copy or load the whole database. */
  private static boolean isBrief(Step step) {
    return (step instanceof Step.Vote vote && !vote.ballot().restores())
        || step instanceof Step.Uncommit
        || step instanceof Step.TakeLeadership
        || step instanceof Step.GiveUpLeadership
        || step instanceof Step.MembershipChange;
  }

  /** Whether the step replaces the data directory. */
  public static boolean changesData(Step step) {
    return step instanceof Step.MoveAside
        || step instanceof Step.Bootstrap
        || step instanceof Step.MoveDataAsideForRestore;
  }

  private void ended(Scheduler.Result<Outcome> answer) {
    result = answer;
    onEnd.run();
  }

  /**
   * Passes the outcome of finished work to its callback, and frees the slot. If the callback
   * throws, the next call of this method tries again.
   */
  public void settle() {
    if (result == null) {
      return;
    }
    Work work = current.orElseThrow();
    work.then().accept(result.ok() ? result.value() : runner.lost(work.before(), result.failure()));
    work.over().complete(null);
    result = null;
    current = Optional.empty();
  }
}
