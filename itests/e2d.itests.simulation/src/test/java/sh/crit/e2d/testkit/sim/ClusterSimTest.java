package sh.crit.e2d.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * Runs the real engines and decisions over many seeded schedules of faults. {@code
 * -De2d.sim.schedules=N} runs N schedules instead of 2,000, {@code -De2d.sim.seed=S} starts at
 * another seed. The first 300 belong to the quick tests. {@code target/campaign.txt} has the
 * results.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slots(Slots.ALONE)
class ClusterSimTest {
  private static final int HUNDRED = 100;

  private static final int schedules = Integer.getInteger("e2d.sim.schedules", 2_000);
  private static final int quick = Math.min(schedules, 300);
  private static final long firstSeed = Long.getLong("e2d.sim.seed", 1);

  private final List<Campaign> played = new ArrayList<>();

  @AfterAll
  void report() throws IOException {
    if (!played.isEmpty()) {
      CampaignReport.write("clusters", Campaign.report(played));
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 10", "3, 60", "5, 30"})
  void invariantsHoldAndTheClusterBecomesComplete(int nodes, int percent) {
    play(nodes, firstSeed, Math.max(1, quick * percent / HUNDRED));
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"1, 10", "3, 60", "5, 30"})
  void theSameHoldsInFurtherSchedules(int nodes, int percent) {
    play(nodes, firstSeed + quick * percent / HUNDRED, (schedules - quick) * percent / HUNDRED);
  }

  /**
   * The same with members that are alive but unhealthy; {@code -De2d.sim.sick=N} runs N schedules.
   */
  @Tag("long")
  @Test
  void healingMakesNothingWorse() throws IOException {
    int tenth = Math.max(1, Integer.getInteger("e2d.sim.sick", 60) / 10);
    List<Campaign> all =
        List.of(
            Campaign.of(1, firstSeed, tenth, FaultSchedule::unhealthy),
            Campaign.of(3, firstSeed, 6 * tenth, FaultSchedule::unhealthy),
            Campaign.of(5, firstSeed, 3 * tenth, FaultSchedule::unhealthy));
    CampaignReport.write("sick", Campaign.report(all));
    all.forEach(Campaign::requireNoViolation);
    assertTrue(all.stream().anyMatch(c -> !c.cures().isEmpty()), "no node has healed anything");
  }

  private void play(int nodes, long seed, int count) {
    Campaign campaign = Campaign.of(nodes, seed, count, FaultSchedule::of);
    played.add(campaign);
    campaign.requireNoViolation();
    if (count >= HUNDRED) {
      requireSubstance(count, campaign);
    }
  }

  /** A simulation in which nothing succeeds would not find violations either. */
  private static void requireSubstance(int count, Campaign c) {
    assertTrue(c.goals() * 3L >= count * 2L, c.goals() + " of " + count + " reach the goal");
    assertTrue(c.interrupted() * 50L <= count, c.interrupted() + " of " + count + " cut off");
    assertTrue(c.acknowledged() >= count * 10L, c.acknowledged() + " writes in " + count);
  }

  /**
   * Each node has its backups on its own disk, and all data may be lost at once. The last node may
   * need longer to receive a backup.
   */
  @Tag("long")
  @Test
  void findsBackupsOnEachNodesDisk() {
    Set<FaultKind> kinds =
        EnumSet.of(
            FaultKind.TOTAL_LOSS,
            FaultKind.STORE_FAILURE,
            FaultKind.POWER_CYCLE,
            FaultKind.E2D_CRASH,
            FaultKind.PARTITION,
            FaultKind.SUSPENSION,
            FaultKind.COMMAND_MOVE_LEADER);
    List<Plan> plans =
        LongStream.iterate(firstSeed, seed -> seed + 1)
            .mapToObj(seed -> Plan.of(seed, 3))
            .filter(p -> p.named() && p.backed() && p.apart() && p.wipes() == Plan.Wipes.ANY)
            .limit(Math.max(1, schedules / HUNDRED))
            .toList();

    assertEquals(List.of(), plans.stream().filter(p -> staysLost(p, kinds)).toList());
  }

  /** Each by itself, since no rule holds where others come beside it. */
  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"MEMBERS_GIVEN_UP", "MACHINE_COPIED"})
  void staysOneClusterWhateverPeopleDoWithItsMachines(FaultKind fault) {
    for (long seed = firstSeed; seed < firstSeed + Math.max(1, schedules / 16); seed++) {
      new Simulation(FaultSchedule.of(Plan.of(seed, 3), Set.of(fault)), Variant.REAL).run();
    }
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void anAbandonedClusterDoesNotStartBesideItsSuccessor(int size) {
    for (long seed = firstSeed; seed < firstSeed + Math.max(8, schedules / 80); seed++) {
      FaultSchedule schedule =
          FaultSchedule.of(Plan.of(seed, size), Set.of(FaultKind.RESTORED_ELSEWHERE));
      Simulation simulation = new Simulation(schedule, Variant.REAL);
      assertTrue(simulation.run().goal());
      assertEquals(2, simulation.invariants().clusters().size(), "clusters of seed " + seed);
    }
  }

  private static boolean staysLost(Plan plan, Set<FaultKind> kinds) {
    Simulation simulation = new Simulation(FaultSchedule.of(plan, kinds), Variant.REAL);
    return !simulation.run().goal()
        && simulation.store().holds()
        && simulation.machines().stream().noneMatch(ClusterSimTest::runs);
  }

  private static boolean runs(Machine machine) {
    return machine.snapshot().filter(s -> s.decision().status() == NodeStatus.RUNNING).isPresent();
  }

  @Test
  void equalSeedsGiveEqualRuns() {
    Plan plan = Plan.of(4711, 3);
    assertEquals(new Simulation(plan).run(), new Simulation(plan).run());
  }

  /**
   * The clock is years ahead, and jumps by up to a second. After a larger jump, a node saves the
   * time of its start again, and that write shifts the random choices of the simulator.
   */
  @Test
  void noTimerDependsOnTheWallClock() {
    Variant unsteady =
        Variant.REAL.withWall(nanos -> nanos + (1L << 59) - 997 * (nanos % 1_000_003));
    for (long seed = 1; seed <= 20; seed++) {
      FaultSchedule schedule = FaultSchedule.of(Plan.of(seed, 3));
      assertEquals(
          new Simulation(schedule, Variant.REAL).run(),
          new Simulation(schedule, unsteady).run(),
          "seed " + seed);
    }
  }

  /** A run fails if an invariant breaks. Some schedules end in a state that needs an operator. */
  @Test
  void clustersHealWithABrokenWallClock() {
    Variant broken = Variant.REAL.withWall(nanos -> -17L * (nanos % 1_000_003));
    long healed =
        LongStream.rangeClosed(1, 21)
            .filter(seed -> new Simulation(FaultSchedule.of(Plan.of(seed, 3)), broken).run().goal())
            .count();
    assertTrue(healed >= 14, healed + " of 21 reach the goal");
  }

  @Test
  @EnabledIfSystemProperty(named = "e2d.sim.seed", matches = "\\d+")
  @EnabledIfSystemProperty(named = "e2d.sim.nodes", matches = "\\d+")
  void replay() {
    FaultSchedule all =
        FaultSchedule.of(Plan.of(firstSeed, Integer.getInteger("e2d.sim.nodes")), kinds());
    String keep = System.getProperty("e2d.sim.keep", "all");
    FaultSchedule kept = keep.equals("all") ? all : all.keeping(numbers(keep));
    String brain = System.getProperty("e2d.sim.brain", "");
    Variant variant = brain.isEmpty() ? Variant.REAL : BrokenBrains.valueOf(brain).variant();
    new Simulation(kept.withLuck(Integer.getInteger("e2d.sim.luck", 0)), variant).run();
  }

  private static Set<FaultKind> kinds() {
    String list = System.getProperty("e2d.sim.kinds", "");
    return list.isEmpty()
        ? FaultKind.MIXED
        : Arrays.stream(list.split(",")).map(FaultKind::valueOf).collect(Collectors.toSet());
  }

  private static Set<Integer> numbers(String list) {
    return list.equals("none")
        ? Set.of()
        : Arrays.stream(list.split(",")).map(Integer::valueOf).collect(Collectors.toSet());
  }
}
