package sh.crit.e2d.commands;

import java.util.List;

/**
 * A flag of a command.
 *
 * @param shortName the short name with its dash; empty for most flags
 * @param value the placeholder for the flag's value, such as FILE; empty if it takes no value
 * @param help the help text; empty for a flag that only e2d's own scripts use
 */
public record Flag(String shortName, String longName, String value, String help) {

  static final Flag OUTPUT =
      of("-o, --output text|json: output format; json has stable field names");
  static final Flag HELP = of("-h, --help: shows the help of a command");
  static final Flag CONFIG =
      of(
          "-c, --config FILE: the node's configuration file, whose dataDir identifies the running node");

  /**
   * The {@code --config} flag as the command line passes it to the node. The node includes it in
   * the command that it prints for confirming a plan, so that this command reaches the same node.
   */
  static final Flag PASSED_CONFIG = of("--config FILE");

  static final Flag TIMEOUT =
      of(
          "-t, --timeout SECONDS: timeout for the node's answer (10, then 60; 180 for cluster changes and backup lists;"
              + " none while a backup is taken or read, or etcd restarts)");

  /** Reads a line such as {@code -n, --limit N: at most so many}. */
  static Flag of(String line) {
    String[] halves = line.split(":", 2);
    String[] names = halves[0].split(",", line.startsWith("--") ? 1 : 2);
    String[] last = names[names.length - 1].strip().split(" ", 2);
    return new Flag(
        names.length > 1 ? names[0].strip() : "",
        last[0],
        last.length > 1 ? last[1].strip() : "",
        halves.length > 1 ? halves[1].strip() : "");
  }

  boolean isNamed(String word) {
    return word.equals(longName) || word.equals(shortName);
  }

  /** Whether the placeholder of an argument or a flag's value stands for a path. */
  public static boolean isPath(String name) {
    return name.equals("FILE") || name.equals("DIR");
  }

  /**
   * Returns the choices in a placeholder such as {@code text|json}; none if any word is allowed.
   */
  static List<String> choices(String name) {
    return name.contains("|") ? List.of(name.split("\\|", -1)) : List.of();
  }

  /** Whether the text can be the flag's value. */
  boolean accepts(String text) {
    return switch (value) {
      case "N" -> text.matches("[1-9][0-9]{0,5}");
      case "SECONDS" -> text.matches(equals(TIMEOUT) ? "[1-9][0-9]{0,4}" : "[0-9]{1,5}");
      // Accept an empty prefix here, so that the command itself can explain that it needs --all.
      case "PREFIX" -> !text.startsWith("-");
      default -> {
        if (!choices(value).isEmpty()) {
          yield choices(value).contains(text);
        }
        // Reject a value that looks like a flag, because the user has then forgotten the value.
        // --config is exempt, because "-c -" means standard input.
        yield !text.isBlank() && (longName.equals(CONFIG.longName) || !text.startsWith("-"));
      }
    };
  }

  /** Describes the valid values, for an error message. */
  String wanted() {
    return value.equals("N") ? "a number from 1 to 999999" : value;
  }
}
