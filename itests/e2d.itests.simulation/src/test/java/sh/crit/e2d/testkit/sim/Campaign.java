package sh.crit.e2d.testkit.sim;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import sh.crit.e2d.brain.Situation;

/** Runs many schedules of one size on all CPUs. */
final class Campaign {
  /** One schedule with its result or its violation. */
  private record Run(
      long seed, Optional<Simulation.Outcome> outcome, Optional<Shrinker.Failing> broken) {
    static Run of(FaultSchedule schedule) {
      long seed = schedule.plan().seed();
      try {
        return new Run(
            seed, Optional.of(new Simulation(schedule, Variant.REAL).run()), Optional.empty());
      } catch (Violation violation) {
        return new Run(
            seed, Optional.empty(), Optional.of(new Shrinker.Failing(schedule, violation)));
      }
    }
  }

  private static final int MAX_SEEDS = 100;

  private final int nodes;
  private final List<Run> runs;

  private Campaign(int nodes, List<Run> runs) {
    this.nodes = nodes;
    this.runs = runs;
  }

  static Campaign of(int nodes, long firstSeed, int count, Function<Plan, FaultSchedule> faults) {
    return new Campaign(
        nodes,
        LongStream.range(firstSeed, firstSeed + count)
            .parallel()
            .mapToObj(seed -> Run.of(faults.apply(Plan.of(seed, nodes))))
            .toList());
  }

  private List<Simulation.Outcome> outcomes() {
    return runs.stream().flatMap(r -> r.outcome().stream()).toList();
  }

  long goals() {
    return outcomes().stream().filter(Simulation.Outcome::goal).count();
  }

  long interrupted() {
    return outcomes().stream().filter(Simulation.Outcome::interrupted).count();
  }

  long acknowledged() {
    return outcomes().stream().mapToLong(Simulation.Outcome::acknowledged).sum();
  }

  /** Returns the violation of the lowest seed, whichever CPU found one first, shrunk. */
  void requireNoViolation() {
    runs.stream()
        .flatMap(r -> r.broken().stream())
        .findFirst()
        .ifPresent(failing -> {
          throw new Shrinker(Variant.REAL).shrink(failing);
        });
  }

  /** Returns the first seeds that did not end with a complete cluster. */
  private List<Long> seeds(Predicate<Run> which) {
    return runs.stream().filter(which).map(Run::seed).limit(MAX_SEEDS).toList();
  }

  private int violations() {
    return runs.size() - outcomes().size();
  }

  private long checks() {
    return outcomes().stream().mapToLong(Simulation.Outcome::checks).sum();
  }

  private Map<FaultKind, Integer> faults() {
    Map<FaultKind, Integer> faults = new EnumMap<>(FaultKind.class);
    outcomes().forEach(o -> o.faults().forEach((f, n) -> faults.merge(f, n, Integer::sum)));
    return faults;
  }

  Map<Situation, Integer> cures() {
    Map<Situation, Integer> cures = new EnumMap<>(Situation.class);
    outcomes().forEach(o -> o.cures().forEach((s, n) -> cures.merge(s, n, Integer::sum)));
    return cures;
  }

  /** Describes all of these in one line, with a paragraph for each. */
  static String report(List<Campaign> all) {
    Map<FaultKind, Integer> faults = new EnumMap<>(FaultKind.class);
    all.forEach(c -> c.faults().forEach((f, n) -> faults.merge(f, n, Integer::sum)));
    return "%d schedules, %d violations; %d invariant checks; %d faults: %s%n%s"
        .formatted(
            all.stream().mapToInt(c -> c.runs.size()).sum(),
            all.stream().mapToInt(Campaign::violations).sum(),
            all.stream().mapToLong(Campaign::checks).sum(),
            faults.values().stream().mapToInt(n -> n).sum(),
            faults,
            all.stream().map(Campaign::paragraph).collect(Collectors.joining()));
  }

  private String paragraph() {
    return """
    nodes %d: %d schedules, %d violations
      complete at the end: %d; only an operator could go on: %d
      writes acknowledged: %d; invariant checks: %d
      faults: %s
      actions on sick members: %s
      seeds not complete: %s
      seeds in which only an operator could go on: %s
      seeds with a violation: %s
    """
        .formatted(
            nodes,
            runs.size(),
            violations(),
            goals(),
            interrupted(),
            acknowledged(),
            checks(),
            faults(),
            cures(),
            seeds(r -> r.outcome().filter(o -> !o.goal() && !o.interrupted()).isPresent()),
            seeds(r -> r.outcome().filter(Simulation.Outcome::interrupted).isPresent()),
            seeds(r -> r.broken().isPresent()));
  }
}
