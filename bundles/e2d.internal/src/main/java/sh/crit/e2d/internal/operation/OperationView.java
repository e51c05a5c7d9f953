package sh.crit.e2d.internal.operation;

import java.util.List;

/**
 * The plan or the result of an operation.
 *
 * @param order the operation, for example {@code remove n3}
 * @param done whether it was executed; otherwise this is its plan
 * @param planId the confirmation for the plan, which changes with all facts that the plan is based
 *     on; empty if the operation was executed
 * @param effects its effects, one line each, the most serious first
 */
public record OperationView(String order, boolean done, String planId, List<String> effects) {
  public OperationView {
    effects = List.copyOf(effects);
  }
}
