package sh.crit.e2d.internal.operation;

import java.util.List;

/**
 * The plan or the result of an operation.
 *
 * @param order the operation, for example {@code remove n3}
 * @param done whether the operation was executed; otherwise this is its plan
 * @param planId the ID with which the operator confirms the plan. It changes if any fact behind the
 *     plan changes, and is empty if the operation was executed
 * @param effects the operation's effects, one line each, the most serious first
 */
public record OperationView(String order, boolean done, String planId, List<String> effects) {
  public OperationView {
    effects = List.copyOf(effects);
  }
}
