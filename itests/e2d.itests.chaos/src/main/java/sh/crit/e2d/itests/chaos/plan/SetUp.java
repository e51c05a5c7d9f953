package sh.crit.e2d.itests.chaos.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** A cluster and its clients, as a value for each {@link Factor}. */
public record SetUp(Map<Factor, String> values) {
  private static final int SAMPLE = 1000;

  /** Keeps the values in the order of the factors. */
  public SetUp {
    values = new EnumMap<>(values);
  }

  /** Returns all set-ups that make sense and have these values, the plainest first. */
  public static List<SetUp> all(Map<Factor, String> pinned) {
    List<Map<Factor, String>> partial = List.of(Map.of());
    for (Factor factor : Factor.values()) {
      List<Map<Factor, String>> longer = new ArrayList<>();
      for (Map<Factor, String> start : partial) {
        for (String value :
            pinned.containsKey(factor) ? List.of(pinned.get(factor)) : factor.drawn()) {
          Map<Factor, String> next = new EnumMap<>(Factor.class);
          next.putAll(start);
          next.put(factor, value);
          longer.add(next);
        }
      }
      partial = longer;
    }
    return partial.stream()
        .map(SetUp::new)
        .filter(Senseless::isSensible)
        .map(setUp -> Map.entry(setUp, Stream.of(Factor.values()).filter(setUp::has).count()))
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns few enough to go through them often, among which each pair occurs dozens of times. */
  static List<SetUp> sample(List<SetUp> setUps, Random random) {
    List<SetUp> shuffled = new ArrayList<>(setUps);
    Collections.shuffle(shuffled, random);
    // Few of all set-ups have companions, because most settings are only for nodes.
    return Stream.concat(
            shuffled.stream().filter(setUp -> !setUp.has(Factor.COMPANIONS)).limit(SAMPLE),
            shuffled.stream().filter(setUp -> setUp.has(Factor.COMPANIONS)).limit(SAMPLE / 4))
        .toList();
  }

  public String get(Factor factor) {
    return values.get(factor);
  }

  /** Whether a factor has another value than its plain one. */
  public boolean has(Factor factor) {
    return !get(factor).equals(factor.drawn().get(0));
  }

  /** Returns a value that is a number, without its unit. */
  public int number(Factor factor) {
    return Integer.parseInt(get(factor).replace("MB", ""));
  }

  /** Returns all settings, each like {@code size=3}. */
  public List<String> settings() {
    return Stream.of(Factor.values()).map(f -> f.is(get(f))).toList();
  }

  /** Returns the settings that are not plain. */
  public List<String> special() {
    return Stream.of(Factor.values()).filter(this::has).map(f -> f.is(get(f))).toList();
  }

  @Override
  public String toString() {
    return String.join(",", settings());
  }
}
