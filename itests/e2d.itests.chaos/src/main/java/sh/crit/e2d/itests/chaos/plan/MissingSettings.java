package sh.crit.e2d.itests.chaos.plan;

import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The settings with which one fault can be played, and has not been played yet. */
final class MissingSettings {
  /** Outweighs all that a round can gain otherwise. */
  private static final int SAVED_ROUND = 1000;

  private final Map<Factor, Set<String>> values = new EnumMap<>(Factor.class);

  void add(SetUp setUp) {
    setUp
        .values()
        .forEach((f, value) -> values.computeIfAbsent(f, k -> new HashSet<>()).add(value));
  }

  /** Removes settings such as {@code size=3}. */
  void remove(Collection<String> settings) {
    values.forEach((factor, left) -> left.removeIf(value -> settings.contains(factor.is(value))));
    values.values().removeIf(Set::isEmpty);
  }

  boolean isEmpty() {
    return values.isEmpty();
  }

  /**
   * Rates a round in a set-up. A round plays one value of each factor, so the fault needs as many
   * more rounds as its fullest factors have missing values. A set-up that misses one of those
   * factors leaves that number as it is, however many other pairs it brings.
   */
  int gain(SetUp setUp) {
    int gain = 0;
    int roundsBefore = 0;
    int roundsAfter = 0;
    for (Map.Entry<Factor, Set<String>> factor : values.entrySet()) {
      int missing = factor.getValue().size();
      boolean played = factor.getValue().contains(setUp.get(factor.getKey()));
      gain += played ? missing * missing : 0;
      roundsBefore = Math.max(roundsBefore, missing);
      roundsAfter = Math.max(roundsAfter, played ? missing - 1 : missing);
    }
    return gain + SAVED_ROUND * (roundsBefore - roundsAfter);
  }
}
