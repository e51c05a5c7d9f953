package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Removes faults from a failing schedule as long as it still fails by the same invariant: first
 * halves, then smaller parts, then single faults (delta debugging). Removing a fault changes all
 * later random events, so each attempt runs with several variants of these.
 */
public final class Shrinker {
  private static final int LUCKS = 3;
  private static final int MAX_RUNS = 600;

  /** A failing schedule with its failure. */
  public record Failing(FaultSchedule schedule, Violation violation) {}

  private final Variant variant;

  /** The result of each attempt, because the same attempts occur repeatedly. */
  private final Map<FaultSchedule, Optional<Violation>> played = new HashMap<>();

  public Shrinker(Variant variant) {
    this.variant = variant;
  }

  /** Runs a schedule; empty if nothing fails. */
  public static Optional<Violation> play(FaultSchedule schedule, Variant variant) {
    try {
      new Simulation(schedule, variant).run();
      return Optional.empty();
    } catch (Violation violation) {
      return Optional.of(violation);
    }
  }

  /**
   * Returns a description of the smallest failing schedule that was found, with the command that
   * replays it.
   */
  public Violation shrink(Failing found) {
    Failing least = smallest(found);
    return new Violation(
        found.violation().invariant(),
        "Shrunk from "
            + found.schedule().faults().size()
            + " faults to "
            + least.schedule().faults().size()
            + " in "
            + played.size()
            + " runs: "
            + least.schedule().faults().stream()
                .map(PlannedFault::toString)
                .collect(Collectors.joining(", "))
            + "\n"
            + least.violation().getMessage()
            + "The whole schedule: "
            + found.schedule().options()
            + " "
            + variant.options()
            + "\n",
        least.violation());
  }

  /** Returns the smallest failing schedule that was found. */
  public Failing smallest(Failing found) {
    Failing least = found;
    int chunk = Math.max(1, least.schedule().faults().size());
    while (chunk > 0) {
      Failing less = without(least, chunk);
      boolean smaller = less.schedule().faults().size() < least.schedule().faults().size();
      least = less;
      if (!smaller || chunk > least.schedule().faults().size()) {
        chunk /= 2;
      }
    }
    return least;
  }

  /** Tries to remove each group of this many faults, from the last to the first. */
  private Failing without(Failing failing, int chunk) {
    Failing least = failing;
    for (int end = least.schedule().faults().size(); end > 0; end -= chunk) {
      List<PlannedFault> rest = new ArrayList<>(least.schedule().faults());
      rest.subList(Math.max(0, end - chunk), end).clear();
      FaultSchedule attempt =
          least
              .schedule()
              .keeping(
                  rest.stream()
                      .map(PlannedFault::number)
                      .collect(Collectors.toCollection(TreeSet::new)));
      least = attempt(attempt, failing.violation().invariant()).orElse(least);
    }
    return least;
  }

  private Optional<Failing> attempt(FaultSchedule schedule, int invariant) {
    for (int i = 0; i < LUCKS && played.size() < MAX_RUNS; i++) {
      FaultSchedule other = schedule.withLuck((schedule.luck() + i) % LUCKS);
      Optional<Violation> violation =
          played
              .computeIfAbsent(other, s -> play(s, variant))
              .filter(v -> v.invariant() == invariant);
      if (violation.isPresent()) {
        return Optional.of(new Failing(other, violation.get()));
      }
    }
    return Optional.empty();
  }
}
