package sh.crit.e2d.internal.operation;

import java.util.List;
import sh.crit.e2d.api.error.E2dException;

/**
 * An order that was checked and may be carried out.
 *
 * @param basis all facts that the plan depends on; other facts make another plan
 * @param effects what the order does, the most serious first
 * @param action carries it out
 * @param grave whether it needs the operator's confirmation although orders of its kind do not
 */
public record PreparedOrder(String basis, List<String> effects, Action action, boolean grave) {
  public PreparedOrder {
    effects = List.copyOf(effects);
  }

  /** An order that needs a confirmation only if its kind does. */
  public static PreparedOrder of(String basis, List<String> effects, Action action) {
    return new PreparedOrder(basis, effects, action, false);
  }

  /** The action of an order. */
  public interface Action {
    /** Carries out the order and describes what was done. */
    List<String> run() throws E2dException;
  }
}
