package sh.crit.e2d.core.internal.engine.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.core.internal.engine.owner.RestartPermits;

/** The heap runs full before, in and after the engine's work. */
class StepSlotTest {
  private static final NodeState NAMED = NodeState.NEW.withName("n1");

  private final OperationBench bench = new OperationBench();
  private final List<StepRunner.Outcome> outcomes = new ArrayList<>();
  private final StepSlot slot =
      new StepSlot(
          new LosingResults(),
          new StepRunner(bench.parts(), new RestartPermits(bench.parts())),
          () -> {});
  private boolean full;

  @Test
  void workThatCannotBeginLeavesItFree() {
    full = true;

    assertThrows(OutOfMemoryError.class, () -> slot.save(NAMED, state -> state, outcomes::add));

    assertTrue(slot.isFree());
  }

  @Test
  void whatWasSavedIsKnownWithoutAResultAndPassedOnUntilThatSucceeds() {
    slot.save(
        NodeState.NEW,
        state -> NAMED,
        outcome -> {
          needMemory();
          outcomes.add(outcome);
        });
    bench.scheduler.run();
    full = true;
    assertThrows(OutOfMemoryError.class, slot::settle);
    assertFalse(slot.isFree());

    full = false;
    slot.settle();

    assertTrue(slot.isFree());
    assertEquals(NAMED, bench.state);
    assertEquals(List.of(NAMED), outcomes.stream().map(StepRunner.Outcome::state).toList());
  }

  private void needMemory() {
    if (full) {
      throw new OutOfMemoryError();
    }
  }

  private final class LosingResults implements Scheduler {
    @Override
    public long nanos() {
      return bench.scheduler.nanos();
    }

    @Override
    public Instant wallClock() {
      return bench.scheduler.wallClock();
    }

    @Override
    public void execute(Runnable task) {
      bench.scheduler.execute(task);
    }

    @Override
    public void after(Duration delay, Runnable task) {
      bench.scheduler.after(delay, task);
    }

    @Override
    public <T> void call(String name, Callable<T> work, Consumer<Result<T>> then) {
      needMemory();
      Result<T> lost = new Result<>(null, new IllegalStateException("the heap was full"));
      bench.scheduler.call(name, work, result -> then.accept(lost));
    }

    @Override
    public <T> void callBrief(String name, Callable<T> work, Consumer<Result<T>> then) {
      call(name, work, then);
    }
  }
}
