package sh.crit.e2d.shell.internal.command;

/**
 * An answer as JSON. Gogo receives the text, and keeps the answer for its exit code.
 *
 * @param answer the answer
 * @param text its JSON
 */
public record JsonText(CommandResult<?> answer, String text) implements CharSequence {
  @Override
  public int length() {
    return text.length();
  }

  @Override
  public char charAt(int index) {
    return text.charAt(index);
  }

  @Override
  public CharSequence subSequence(int start, int end) {
    return text.subSequence(start, end);
  }

  @Override
  public String toString() {
    return text;
  }
}
