package sh.crit.e2d.common.waiting;

import java.util.function.BiFunction;

/** What a node waits for, and what ends the wait. Only a {@link WaitingState} creates instances. */
public final class Awaited {
  private final String code;
  private final String what;
  private final String ending;

  Awaited(String code, String what, String ending) {
    this.code = code;
    this.what = what;
    this.ending = ending;
  }

  /** The code of its state. */
  public String code() {
    return code;
  }

  /**
   * Appends a detail, such as a time limit, to what is awaited. The detail must include its own
   * punctuation.
   */
  public Awaited with(String detail) {
    return new Awaited(code, what + detail, ending);
  }

  /** Appends another way to end the wait. It must include its own punctuation. */
  public Awaited or(String remedy) {
    return new Awaited(code, what, ending + remedy);
  }

  /**
   * Returns what is awaited and what ends the wait, joined by a semicolon unless the first part
   * ends with a colon or a comma.
   */
  public String line() {
    return what + (what.endsWith(":") || what.endsWith(",") ? " " : "; ") + ending;
  }

  /**
   * Converts the code and the line to another type. Each bundle has its own copy of this class, so
   * an instance cannot be passed to another bundle.
   */
  public <T> T as(BiFunction<String, String, T> factory) {
    return factory.apply(code, line());
  }

  @Override
  public String toString() {
    return line();
  }
}
