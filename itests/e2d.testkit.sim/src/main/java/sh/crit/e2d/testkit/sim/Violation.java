package sh.crit.e2d.testkit.sim;

/** A violated invariant. It is an error, so that no caller treats it as an ordinary failure. */
public final class Violation extends AssertionError {
  private static final long serialVersionUID = 1L;

  private final int invariant;

  Violation(int invariant, String message) {
    super(message);
    this.invariant = invariant;
  }

  Violation(int invariant, String message, Throwable cause) {
    super(message, cause);
    this.invariant = invariant;
  }

  /** Returns the number of the invariant; 0 for a failure of the program. */
  public int invariant() {
    return invariant;
  }
}
