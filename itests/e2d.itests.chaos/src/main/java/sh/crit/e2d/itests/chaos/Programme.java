package sh.crit.e2d.itests.chaos;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import sh.crit.e2d.itests.chaos.fault.FaultCatalog;
import sh.crit.e2d.itests.chaos.plan.Round;
import sh.crit.e2d.itests.chaos.plan.Senseless;
import sh.crit.e2d.itests.chaos.plan.SetUp;
import sh.crit.e2d.itests.chaos.trial.Abilities;

/** The set-ups and rounds that the options ask for, and that this machine can play. */
record Programme(List<SetUp> setUps, List<Round> rounds) {
  /**
   * Without a time, there is only the plainest set-up in which all named rounds make sense.
   *
   * @throws IllegalArgumentException if something that is asked for cannot be played
   */
  static Programme of(Options options, Abilities abilities) {
    List<SetUp> pinned = SetUp.all(options.pinned());
    if (pinned.isEmpty()) {
      throw new IllegalArgumentException(Senseless.SET_UPS);
    }
    List<SetUp> setUps = keep(pinned, abilities::obstacle);
    for (Round round : options.play()) {
      round.faults().forEach(fault -> keep(List.of(fault), abilities::obstacle));
      // A fault that needs a setting which this machine lacks is refused for that reason.
      if (setUps.stream().noneMatch(setUp -> round.obstacle(setUp).isEmpty())) {
        keep(keep(pinned, round::obstacle), abilities::obstacle);
      }
      List<SetUp> fitting = keep(setUps, round::obstacle);
      setUps = options.time().isZero() ? fitting : setUps;
    }
    List<Round> all =
        FaultCatalog.drawn().stream()
            .filter(fault -> abilities.obstacle(fault).isEmpty())
            .map(fault -> new Round(List.of(fault)))
            .toList();
    boolean drawn = options.play().isEmpty() && !options.time().isZero();
    return new Programme(setUps, drawn ? all : options.play());
  }

  /** Returns those without an obstacle, and refuses to go on if none is left. */
  private static <T> List<T> keep(List<T> all, Function<T, Optional<String>> obstacle) {
    List<T> kept = all.stream().filter(one -> obstacle.apply(one).isEmpty()).toList();
    if (kept.isEmpty()) {
      throw new IllegalArgumentException(obstacle.apply(all.get(0)).orElseThrow());
    }
    return kept;
  }
}
