package sh.crit.e2d.launcher.internal.client;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Observes the keystrokes sent to the node's shell, and lets this process ask the user a question.
 */
public final class ShellKeyboard {
  /**
   * How long the user has to answer a question. It is shorter than the node's timeout for a
   * configuration edit.
   */
  private static final long ANSWER_SECONDS = 25;

  private static final int CTRL_C = 3;

  private final Consumer<String> lines;
  private final PrintStream screen;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private volatile CompletableFuture<Byte> answer = CompletableFuture.completedFuture((byte) 0);

  /**
   * @param lines receives each line that was typed or pasted, except lines with editing keys such
   *     as Backspace, whose effect only the node knows
   */
  public ShellKeyboard(Consumer<String> lines, PrintStream screen) {
    this.lines = lines;
    this.screen = screen;
  }

  /**
   * Returns the keystrokes to forward to the node: none if they answer a pending question. Called
   * by one thread only.
   */
  byte[] filter(byte[] keys) {
    if (keys.length > 0 && answer.complete(keys[0])) {
      return new byte[0];
    }
    for (byte key : keys) {
      if (key == '\r' || key == '\n') {
        // Removes the escape sequences that terminals put around pasted text.
        String text = line.toString(StandardCharsets.UTF_8).replaceAll("\\e\\[20[01]~", "");
        if (text.chars().noneMatch(Character::isISOControl)) {
          lines.accept(text);
        }
        line.reset();
      } else if (key == CTRL_C) {
        line.reset();
      } else {
        line.write(key);
      }
    }
    return keys;
  }

  /** Asks a yes-or-no question, and takes the next keystroke as the answer. */
  public boolean confirm(String question) {
    answer =
        new CompletableFuture<Byte>()
            .completeOnTimeout((byte) 'n', ANSWER_SECONDS, TimeUnit.SECONDS);
    // Resets the colours first, because the node could have set colours that hide the question.
    screen.print("\033[0m\r\n" + question + " [y/N] ");
    screen.flush();
    byte key = answer.join();
    boolean yes = key == 'y' || key == 'Y';
    screen.print(yes ? "yes\r\n" : "no\r\n");
    screen.flush();
    return yes;
  }
}
