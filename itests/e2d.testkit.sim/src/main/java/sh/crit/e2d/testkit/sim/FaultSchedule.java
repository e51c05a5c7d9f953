package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A plan and the faults that are injected while it runs.
 *
 * @param plan the parameters
 * @param kinds the kinds of the faults
 * @param faults the faults, in the order of time
 * @param whole whether these are all faults of the seed
 * @param luck changes all other random events: delays, losses, elections
 */
public record FaultSchedule(
    Plan plan, Set<FaultKind> kinds, List<PlannedFault> faults, boolean whole, int luck) {
  private static final long SECOND = 1_000_000_000L;
  private static final long BEGINNING = 20 * SECOND;
  private static final int PLACES = 1 << 20;
  private static final long MIX = 0x9e3779b97f4a7c15L;

  public FaultSchedule {
    kinds = Collections.unmodifiableSet(EnumSet.copyOf(kinds));
    faults = List.copyOf(faults);
  }

  /** Returns the schedule with the mixed faults of the plan's seed. */
  public static FaultSchedule of(Plan plan) {
    return of(plan, FaultKind.MIXED);
  }

  /** Returns the schedule with all faults of the plan's seed, limited to these kinds. */
  public static FaultSchedule of(Plan wanted, Set<FaultKind> kinds) {
    Plan plan =
        kinds.contains(FaultKind.RESTORED_ELSEWHERE) ? RestoreElsewhere.planFor(wanted) : wanted;
    SeededRandom random = new SeededRandom(plan.seed() * MIX + plan.size());
    List<PlannedFault> faults = new ArrayList<>();
    long at = random.between(0, plan.hurried() ? SECOND : BEGINNING);
    while (at < plan.faultNanos()) {
      FaultKind fault = FaultKind.draw(random, kinds);
      faults.add(
          new PlannedFault(faults.size() + 1, at, fault, random.below(PLACES), random.seed()));
      boolean hurried = plan.hurried() && at < BEGINNING;
      at += random.between(SECOND / 10, hurried ? 2 * SECOND : plan.pauseNanos());
    }
    return new FaultSchedule(plan, kinds, faults, true, 0);
  }

  /**
   * Returns a schedule with unhealthy members. The seed says how dense it is, and whether all other
   * faults come too.
   */
  public static FaultSchedule unhealthy(Plan plan) {
    Set<FaultKind> kinds = EnumSet.copyOf(FaultKind.UNHEALTHY);
    kinds.addAll(plan.seed() % 2 == 0 ? FaultKind.MIXED : Set.of(FaultKind.COMMAND_PAUSE));
    if (plan.seed() % 4 < 2) {
      kinds.add(FaultKind.RESPITE);
    }
    return of(plan, kinds);
  }

  /** Whether members fall unhealthy. Only then do nodes measure their measurements. */
  boolean hasImpairment() {
    return !Collections.disjoint(kinds, FaultKind.UNHEALTHY);
  }

  /** Returns a copy with only these faults, by number. */
  public FaultSchedule keeping(Set<Integer> numbers) {
    return new FaultSchedule(
        plan,
        kinds,
        faults.stream().filter(f -> numbers.contains(f.number())).toList(),
        false,
        luck);
  }

  /** Returns a copy with other random events. */
  public FaultSchedule withLuck(int other) {
    return new FaultSchedule(plan, kinds, faults, whole, other);
  }

  /** Returns the seed of all random events that are not faults. */
  long worldSeed() {
    return plan.seed() + luck * MIX;
  }

  /** Returns the options that replay exactly this schedule. */
  String options() {
    String kept =
        faults.isEmpty()
            ? "none"
            : faults.stream().map(f -> "" + f.number()).collect(Collectors.joining(","));
    return "-De2d.sim.seed="
        + plan.seed()
        + " -De2d.sim.nodes="
        + plan.size()
        + (kinds.equals(FaultKind.MIXED) ? "" : " -De2d.sim.kinds=" + names(kinds))
        + (whole ? "" : " -De2d.sim.keep=" + kept)
        + (luck == 0 ? "" : " -De2d.sim.luck=" + luck);
  }

  private static String names(Set<FaultKind> kinds) {
    return kinds.stream().map(FaultKind::name).collect(Collectors.joining(","));
  }
}
