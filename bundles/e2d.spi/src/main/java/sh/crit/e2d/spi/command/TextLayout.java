package sh.crit.e2d.spi.command;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.text.ShellQuoting;

/**
 * Describes how a command's text is displayed.
 *
 * @param width the number of columns; 0 if lines may have any length (a file, a pipe)
 * @param colours whether escape sequences are supported
 * @param caller the prefix of the commands that the output suggests, for example {@code "e2d "}
 * @param now the current time, from which ages are calculated; empty to show no ages
 */
public record TextLayout(int width, boolean colours, String caller, Optional<Instant> now) {
  private static final int NARROWEST = 20;

  private static final String PROGRAM = "e2d ";

  /** A file or a pipe: lines of any length, no escape sequences. */
  public static final TextLayout PLAIN = new TextLayout(0, false);

  public TextLayout {
    width = width <= 0 ? 0 : Math.max(NARROWEST, width);
  }

  /** Creates the layout for the terminal of a command-line user. */
  public TextLayout(int width, boolean colours) {
    this(width, colours, PROGRAM, Optional.empty());
  }

  /** Returns a copy with another prefix for suggested commands. */
  public TextLayout calledBy(String prefix) {
    return new TextLayout(width, colours, prefix, now);
  }

  /** Returns a copy that shows times with their age. */
  public TextLayout at(Instant time) {
    return new TextLayout(width, colours, caller, Optional.of(time));
  }

  /** Formats an ISO 8601 time to the second, with its age. Other text is returned unchanged. */
  public String time(String text) {
    try {
      Instant time = Instant.parse(text);
      return now.map(then -> HumanText.time(time, then)).orElse(HumanText.time(time));
    } catch (DateTimeParseException e) {
      return text;
    }
  }

  /** Returns a copy whose suggested commands specify the node's configuration file. */
  public TextLayout withConfig(String file) {
    return file.isEmpty() ? this : calledBy(PROGRAM + "-c " + ShellQuoting.word(file) + " ");
  }

  /**
   * Returns the layout for a client's terminal. A client that does not know its width writes to a
   * file or a pipe, whatever {@code TERM} is set to, so it gets no colours.
   *
   * @param terminalType the value of {@code TERM}; empty or {@code dumb} if there is no terminal
   * @param columns the terminal's width; 0 if unknown
   */
  public static TextLayout of(String terminalType, int columns) {
    String type = terminalType.toLowerCase(Locale.ROOT);
    boolean terminal = columns > 0 && !type.isEmpty() && !type.startsWith("dumb");
    return new TextLayout(columns, terminal);
  }

  /** The text in a colour, or unchanged if colours are not supported. */
  public String paint(TextStyle tone, String text) {
    if (!colours || tone.code().isEmpty()) {
      return text;
    }
    return "\u001b[" + tone.code() + "m" + text + "\u001b[0m";
  }

  /**
   * Returns the text on one line, without control characters. Text such as names and error messages
   * comes from other machines, and must not be able to control the operator's terminal.
   */
  public static String clean(String text) {
    char[] all = text.toCharArray();
    for (int i = 0; i < all.length; i++) {
      // Skip the character lookups for printable ASCII, which is most text.
      if (all[i] < ' ' || all[i] > '~') {
        all[i] =
            Character.isWhitespace(all[i]) ? ' ' : Character.isISOControl(all[i]) ? '?' : all[i];
      }
    }
    return new String(all);
  }
}
