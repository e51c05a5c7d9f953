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
    Map<Factor, String> plain = new EnumMap<>(Factor.class);
    Stream.of(Factor.values()).forEach(factor -> plain.put(factor, factor.drawn().get(0)));
    Stream<SetUp> setUps = Stream.of(new SetUp(plain));
    for (Factor factor : Factor.values()) {
      List<String> choices =
          pinned.containsKey(factor) ? List.of(pinned.get(factor)) : factor.drawn();
      // Most values depend only on earlier factors, so most of the millions of combinations end
      // early.
      setUps =
          setUps
              .flatMap(start -> choices.stream().map(value -> start.with(factor, value)))
              .filter(Senseless::fitsEarlierFactors);
    }
    return setUps
        .filter(Senseless::isSensible)
        .map(setUp -> Map.entry(setUp, Stream.of(Factor.values()).filter(setUp::has).count()))
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  private SetUp with(Factor factor, String value) {
    if (get(factor).equals(value)) {
      return this;
    }
    Map<Factor, String> changed = new EnumMap<>(values);
    changed.put(factor, value);
    return new SetUp(changed);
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

  /** Returns the minor version of etcd to which an upgrade leads. */
  public String nextEtcd() {
    return "3." + (Integer.parseInt(get(Factor.ETCD).substring("3.".length())) + 1);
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
