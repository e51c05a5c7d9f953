package sh.crit.e2d.core.internal.engine.step;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import sh.crit.e2d.brain.Step;

class StepTableTest {
  private final StepTable table = new StepTable();

  @Test
  void namesEachStepWithoutAnAction() {
    table.on(Step.Halt.class, (step, run) -> {});

    String message = assertThrows(IllegalStateException.class, table::requireComplete).getMessage();

    assertTrue(message.contains("Withdraw") && message.contains("AddLearner"), message);
    assertFalse(message.contains("Halt"), message);
  }

  @Test
  void refusesASecondActionForAStep() {
    table.on(Step.Halt.class, (step, run) -> {});

    assertThrows(IllegalStateException.class, () -> table.on(Step.Halt.class, (step, run) -> {}));
  }
}
