package sh.crit.e2d.common.text;

/** What a node waits for, and what ends the wait. Only a {@link WaitingState} makes one. */
public final class Awaited {
  private final String what;
  private final String ending;

  Awaited(String what, String ending) {
    this.what = what;
    this.ending = ending;
  }

  /** Adds words to what is awaited, such as a time limit. They bring their own punctuation. */
  public Awaited with(String detail) {
    return new Awaited(what + detail, ending);
  }

  /** Likewise adds another way to end the wait. */
  public Awaited or(String remedy) {
    return new Awaited(what, ending + remedy);
  }

  /** The two parts are joined by a semicolon, unless the first ends with a colon or a comma. */
  public String line() {
    return what + (what.endsWith(":") || what.endsWith(",") ? " " : "; ") + ending;
  }

  @Override
  public String toString() {
    return line();
  }
}
