package sh.crit.e2d.config.internal.model;

/** Prepares user input for one-line messages. */
public final class MessageText {
  private static final int MAX_LENGTH = 120;

  private MessageText() {}

  /** Replaces control characters with question marks, and shortens a very long text. */
  public static String printable(String text) {
    StringBuilder line = new StringBuilder(Math.min(text.length(), MAX_LENGTH + 1));
    for (int i = 0; i < text.length(); i++) {
      if (line.length() >= MAX_LENGTH) {
        return line.append('…').toString();
      }
      char c = text.charAt(i);
      line.append(breaksLine(c) ? '?' : c);
    }
    return line.toString();
  }

  /** Like {@link #printable}, but quotes a text that is empty or begins or ends with a space. */
  public static String quoted(String text) {
    boolean bare = !text.isEmpty() && text.strip().equals(text);
    return bare ? printable(text) : "\"" + printable(text) + "\"";
  }

  /** Whether the text consists of ASCII letters, ASCII digits, and the given other characters. */
  public static boolean madeOf(String text, String others) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!isLetter(c) && !isDigit(c) && others.indexOf(c) < 0) {
        return false;
      }
    }
    return true;
  }

  /** Whether the text consists of ASCII digits and is not empty. */
  public static boolean isDigits(String text) {
    return !text.isEmpty() && text.chars().allMatch(MessageText::isDigit);
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isLetter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }

  private static boolean breaksLine(char c) {
    return Character.isISOControl(c) || c == '\u2028' || c == '\u2029' || c == '\u202e';
  }
}
