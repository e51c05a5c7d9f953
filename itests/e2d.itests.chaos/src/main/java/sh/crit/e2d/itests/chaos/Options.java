package sh.crit.e2d.itests.chaos;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import sh.crit.e2d.itests.chaos.net.Family;

/**
 * The command line options.
 *
 * @param home the unpacked appliance
 * @param nodes members of the cluster
 * @param machines hosts, the last of which may not be members yet
 * @param seconds how long random faults are injected; 0 for each named one once
 * @param longest the maximum duration of a fault in seconds; at least 2
 * @param overload the number of busy processes for each core
 * @param seed of the random choices
 * @param family the addresses of the hosts
 * @param play names of faults and scenarios; empty for all faults
 */
record Options(
    Path home,
    int nodes,
    int machines,
    int seconds,
    int longest,
    int overload,
    long seed,
    Family family,
    List<String> play) {
  static final String USAGE =
      "arguments: HOME [--nodes N] [--machines N] [--seconds N] [--longest N] [--seed N]"
          + " [--overload N] [--family ipv4|ipv6] [--play NAME,NAME…]";

  private static final Set<String> KEYS =
      Set.of(
          "--nodes",
          "--machines",
          "--seconds",
          "--longest",
          "--overload",
          "--seed",
          "--family",
          "--play");

  private static final int MOST = 9;
  private static final int LEAST_LONGEST = 2;
  private static final int USUAL_LONGEST = 11;
  private static final int MOST_LONGEST = 60;

  /**
   * Parses the command line.
   *
   * @throws IllegalArgumentException with the problem and the remedy
   */
  static Options parse(String[] words) {
    if (words.length == 0 || !Files.isExecutable(Path.of(words[0]).resolve("bin/e2d"))) {
      throw new IllegalArgumentException(
          "'" + String.join(" ", words) + "' does not begin with an unpacked appliance; " + USAGE);
    }
    long any = System.nanoTime() & Integer.MAX_VALUE;
    Options options =
        new Options(Path.of(words[0]), 3, 0, 0, USUAL_LONGEST, 0, any, Family.IPV4, List.of());
    for (int i = 1; i < words.length; i += 2) {
      if (!KEYS.contains(words[i])) {
        throw new IllegalArgumentException("unknown option '" + words[i] + "'; " + USAGE);
      }
      if (i + 1 == words.length) {
        throw new IllegalArgumentException(words[i] + " needs a value; " + USAGE);
      }
      options = options.with(words[i], words[i + 1]);
    }
    return options.machines >= options.nodes
        ? options
        : options.with("--machines", "" + options.nodes);
  }

  private Options with(String key, String value) {
    return new Options(
        home,
        key.equals("--nodes") ? number(key, value, 1, MOST) : nodes,
        key.equals("--machines") ? number(key, value, 1, MOST) : machines,
        key.equals("--seconds") ? number(key, value, 0, 86_400) : seconds,
        key.equals("--longest") ? number(key, value, LEAST_LONGEST, MOST_LONGEST) : longest,
        key.equals("--overload") ? number(key, value, 0, MOST) : overload,
        key.equals("--seed") ? number(key, value, 0, Integer.MAX_VALUE) : seed,
        key.equals("--family") ? Family.of(value) : family,
        key.equals("--play") ? List.of(value.split(",", -1)) : play);
  }

  private static int number(String key, String value, int least, int most) {
    try {
      int number = Integer.parseInt(value);
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(wrong(key, value, least, most), e);
    }
    throw new IllegalArgumentException(wrong(key, value, least, most));
  }

  private static String wrong(String key, String value, int least, int most) {
    return "%s: '%s' is not a number from %d to %d".formatted(key, value, least, most);
  }
}
