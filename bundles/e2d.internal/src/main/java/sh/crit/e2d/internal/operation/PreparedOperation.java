package sh.crit.e2d.internal.operation;

import java.util.List;
import sh.crit.e2d.api.error.E2dException;

/**
 * An operation that was checked and may be carried out.
 *
 * @param basis all facts that the operation's plan depends on; if they change, it is a different
 *     plan
 * @param effects what the operation does, the most serious first
 * @param action the code that carries out the operation
 * @param grave whether it needs the operator's confirmation although operations of its kind do not
 */
public record PreparedOperation(String basis, List<String> effects, Action action, boolean grave) {
  public PreparedOperation {
    effects = List.copyOf(effects);
  }

  /** An operation that needs a confirmation only if its kind does. */
  public static PreparedOperation of(String basis, List<String> effects, Action action) {
    return new PreparedOperation(basis, effects, action, false);
  }

  /** The action of an operation. */
  public interface Action {
    /** Carries out the operation and describes what was done. */
    List<String> run() throws E2dException;
  }
}
