package sh.crit.e2d.common.text;

/** Quotes words so that both system shells and the OSGi Gogo shell read them literally. */
public final class ShellQuoting {
  private ShellQuoting() {}

  /** The word, with quotes if it needs them. */
  public static String word(String word) {
    return word.matches("[A-Za-z0-9_./:@+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
