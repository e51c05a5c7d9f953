package sh.crit.e2d.common.waiting;

import java.util.function.BiFunction;

/**
 * A message that says what a node is waiting for, and how the wait can be ended. Only a {@link
 * WaitingState} creates instances.
 */
public final class Awaited {
  private final String code;
  private final String what;
  private final String ending;

  Awaited(String code, String what, String ending) {
    this.code = code;
    this.what = what;
    this.ending = ending;
  }

  /** Returns the stable code of the waiting state, such as {@code no-quorum}. */
  public String code() {
    return code;
  }

  /**
   * Returns a copy with a detail, such as a time limit, appended to what the node is waiting for.
   * The detail must include its own punctuation.
   */
  public Awaited with(String detail) {
    return new Awaited(code, what + detail, ending);
  }

  /** Returns a copy with another remedy appended. The remedy must include its own punctuation. */
  public Awaited or(String remedy) {
    return new Awaited(code, what, ending + remedy);
  }

  /**
   * Returns the message: what the node is waiting for, followed by the remedy. A semicolon
   * separates them, unless the first part ends with a colon or a comma.
   */
  public String line() {
    return what + (what.endsWith(":") || what.endsWith(",") ? " " : "; ") + ending;
  }

  /**
   * Converts the code and the message to another type. Each OSGi bundle has its own copy of this
   * class, so an instance cannot be passed to another bundle.
   */
  public <T> T as(BiFunction<String, String, T> factory) {
    return factory.apply(code, line());
  }

  @Override
  public String toString() {
    return line();
  }
}
