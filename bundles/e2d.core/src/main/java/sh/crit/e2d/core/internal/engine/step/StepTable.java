package sh.crit.e2d.core.internal.engine.step;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.Step;

/**
 * Maps each type of step to the action that carries it out. Several classes fill this table.
 * Creating the engine fails if any type has no action.
 */
final class StepTable {
  private final Map<Class<?>, Action<Step>> actions = new HashMap<>();

  /** Carries out the steps of one type. */
  interface Action<S extends Step> {
    void perform(S step, StepRun run) throws E2dException;
  }

  <S extends Step> void on(Class<S> type, Action<S> action) {
    if (actions.putIfAbsent(type, (step, run) -> action.perform(type.cast(step), run)) != null) {
      throw new IllegalStateException("the step " + type.getSimpleName() + " has two actions");
    }
  }

  /** Throws an IllegalStateException that lists the steps without an action, if there are any. */
  void requireComplete() {
    List<String> missing =
        cases(Step.class)
            .filter(type -> !actions.containsKey(type))
            .map(Class::getSimpleName)
            .toList();
    if (!missing.isEmpty()) {
      throw new IllegalStateException("these steps have no action: " + missing);
    }
  }

  private static Stream<Class<?>> cases(Class<?> type) {
    Class<?>[] permitted = type.getPermittedSubclasses();
    return permitted == null ? Stream.of(type) : Stream.of(permitted).flatMap(StepTable::cases);
  }

  void perform(Step step, StepRun run) throws E2dException {
    actions.get(step.getClass()).perform(step, run);
  }
}
