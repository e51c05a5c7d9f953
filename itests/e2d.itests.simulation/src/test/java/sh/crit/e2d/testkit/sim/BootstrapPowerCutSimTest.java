package sh.crit.e2d.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.testkit.sim.etcd.Affliction;

/**
 * All machines lose their power during a bootstrap. A letter for each says how far it got: it has
 * <b>v</b>oted, it has <b>c</b>ommitted itself, etcd's log is <b>e</b>mpty, or etcd has
 * <b>d</b>ata.
 */
class BootstrapPowerCutSimTest {
  private static final long MILLI = 1_000_000L;
  private static final long SECOND = 1000 * MILLI;
  private static final int SEEDS = 3;

  @ParameterizedTest
  @ValueSource(
      strings = {"dcc", "cdc", "dce", "dcv", "cvv", "ccv", "cev", "ddccc", "dcccv", "ccvvv"})
  void servesBeforeTheHealthCheckTimeout(String stages) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Simulation sim = simulation(seed, stages.length());
      cutPower(sim, stages);
      World world = sim.world();
      sim.machines()
          .forEach(m -> world.after(world.between(SECOND, 2 * SECOND), m::startAppliance));

      await(sim, Machine.HEALTH_TIMEOUT.toNanos(), () -> sim.leader().isPresent());
      await(sim, 120 * SECOND, () -> new FinalChecks(sim).goal().isEmpty());
    }
  }

  private static Simulation simulation(long seed, int size) {
    boolean backups = seed % 3 == 0;
    Plan plan =
        new Plan(
            seed,
            size,
            0,
            true,
            false,
            Plan.Wipes.NONE,
            86_400 * SECOND,
            SECOND,
            SECOND,
            false,
            false,
            true,
            backups,
            false,
            false);
    return new Simulation(
        new FaultSchedule(plan, FaultKind.UNHEALTHY, List.of(), false, 0), Variant.REAL);
  }

  private static void cutPower(Simulation sim, String stages) {
    List<Machine> all = sim.machines();
    all.forEach(m -> m.host().suffer(Affliction.LOADING, true));
    sim.begin();
    await(sim, 60 * SECOND, () -> all.stream().allMatch(m -> m.host().server().isPresent()));
    IntStream.range(0, all.size()).forEach(i -> cutAt(sim, all.get(i), stages.charAt(i)));
  }

  private static void cutAt(Simulation sim, Machine machine, char stage) {
    NodeState voted = machine.snapshot().orElseThrow().seen().state().withCommitted(false);
    machine.host().suffer(Affliction.LOADING, false);
    if (stage == 'e' || stage == 'd') {
      await(
          sim,
          10 * SECOND,
          () ->
              machine
                  .host()
                  .disk()
                  .data()
                  .filter(data -> stage == 'e' || !data.describe().members().isEmpty())
                  .isPresent());
    }
    machine.powerOff();
    if (stage == 'v') {
      machine.diskContent().copy(new SimDisk.DiskContent(true, voted));
    }
  }

  private static void await(Simulation sim, long nanos, BooleanSupplier condition) {
    World world = sim.world();
    long end = world.now() + nanos;
    while (!condition.getAsBoolean() && world.now() < end) {
      world.runUntil(world.now() + 5 * MILLI);
    }
    assertTrue(
        condition.getAsBoolean(),
        () -> "seed " + sim.plan().seed() + "\n" + new FinalChecks(sim).states());
  }
}
