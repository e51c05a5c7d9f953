package sh.crit.e2d.itests.chaos;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.chaos.plan.Round;

/**
 * The command line options.
 *
 * @param home the unpacked appliance
 * @param time for how long rounds are begun; zero for each named one once
 * @param seed of all random choices
 * @param pinned the settings that are not drawn
 * @param play the rounds; empty for all faults
 * @param slack the factor for all bounds of time
 * @param overload the number of busy processes for each core
 * @param ledger the file in which several runs add up
 */
record Options(
    Path home,
    Duration time,
    long seed,
    Map<Factor, String> pinned,
    List<Round> play,
    int slack,
    int overload,
    Optional<Path> ledger) {
  private static final List<String> KEYS =
      List.of("--seconds", "--seed", "--set", "--play", "--slack", "--overload", "--ledger");

  private static final int MAX = 9;

  /**
   * Parses the command line.
   *
   * @throws IllegalArgumentException with the problem and the remedy
   */
  static Options parse(String... words) {
    if (words.length == 0 || !Files.isExecutable(Path.of(words[0]).resolve("bin/e2d"))) {
      throw new IllegalArgumentException(
          "'" + String.join(" ", words) + "' does not begin with an unpacked appliance");
    }
    Map<String, String> given = new HashMap<>();
    for (int i = 1; i < words.length; i += 2) {
      if (!KEYS.contains(words[i])) {
        throw new IllegalArgumentException("unknown option '" + words[i] + "'; there are " + KEYS);
      }
      if (i + 1 == words.length) {
        throw new IllegalArgumentException(words[i] + " needs a value");
      }
      given.merge(words[i], words[i + 1], (earlier, later) -> earlier + "," + later);
    }
    given.putIfAbsent("--seed", Integer.toString(new Random().nextInt(1_000_000)));
    return new Options(
        Path.of(words[0]),
        Duration.ofSeconds(number(given, "--seconds", 0, 86_400)),
        number(given, "--seed", 0, Integer.MAX_VALUE),
        Optional.ofNullable(given.get("--set")).map(Factor::parse).orElse(Map.of()),
        Stream.ofNullable(given.get("--play"))
            .flatMap(text -> Stream.of(text.split(",", -1)))
            .map(Round::parse)
            .toList(),
        number(given, "--slack", 1, MAX),
        number(given, "--overload", 0, MAX),
        Optional.ofNullable(given.get("--ledger")).map(Path::of));
  }

  /** An option that is not given has its least value. */
  private static int number(Map<String, String> given, String key, int least, int most) {
    String value = given.getOrDefault(key, Integer.toString(least));
    if (!value.matches("\\d{1,10}")
        || Long.parseLong(value) < least
        || Long.parseLong(value) > most) {
      throw new IllegalArgumentException(
          "%s: '%s' is not a number from %d to %d".formatted(key, value, least, most));
    }
    return Integer.parseInt(value);
  }
}
