package sh.crit.e2d.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.testkit.sim.etcd.Affliction;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/**
 * A bootstrapped cluster in which a test causes each fault itself. All invariants are checked
 * meanwhile.
 */
final class DirectedRun {
  private static final long SECOND = 1_000_000_000L;

  private final Simulation sim;

  DirectedRun(int size, int spares) {
    this(size, spares, Variant.REAL);
  }

  DirectedRun(int size, int spares, Variant variant) {
    Plan plan =
        new Plan(
            1,
            size,
            spares,
            true,
            false,
            Plan.Wipes.ANY,
            86_400 * SECOND,
            SECOND,
            SECOND,
            false,
            false,
            true,
            true,
            false,
            false);
    sim =
        new Simulation(
            new FaultSchedule(
                plan, FaultKind.UNHEALTHY, List.of(), false, Integer.getInteger("e2d.sim.luck", 0)),
            variant);
    sim.begin();
    await(60, () -> voters().size() == size);
    pass(10);
  }

  void pass(int seconds) {
    sim.world().runUntil(sim.world().now() + seconds * SECOND);
  }

  void await(int seconds, BooleanSupplier condition) {
    for (int i = 0; i < seconds && !condition.getAsBoolean(); i++) {
      pass(1);
    }
    assertTrue(condition.getAsBoolean(), this::report);
  }

  /** Stops in the millisecond in which the condition comes true. */
  void catchMoment(BooleanSupplier condition) {
    for (int i = 0; i < 150_000 && !condition.getAsBoolean(); i++) {
      sim.world().runUntil(sim.world().now() + SECOND / 1000);
    }
    assertTrue(condition.getAsBoolean(), this::report);
  }

  /** Lets time pass, and requires that no node has ever acted on an unhealthy member. */
  void assertNoActionFor(int seconds) {
    pass(seconds);
    assertEquals(Map.of(), cures(), this::report);
  }

  private String report() {
    return sim.world().trace().last(30) + new FinalChecks(sim).states();
  }

  Map<Situation, Integer> cures() {
    return sim.healing().cures();
  }

  List<Machine> machines() {
    return sim.machines();
  }

  SimNetwork network() {
    return sim.network();
  }

  Machine leader() {
    return sim.leader().orElseThrow();
  }

  List<Machine> followers() {
    return voters().stream().filter(m -> !m.leads()).toList();
  }

  /** Returns the machines whose etcd serves and takes part as a voter. */
  List<Machine> voters() {
    return machines().stream()
        .filter(m ->
            m.host()
                .server()
                .filter(s -> s.serves() && !s.isStuck() && isVoter(s.data()))
                .isPresent())
        .toList();
  }

  private boolean isVoter(MemberData data) {
    return sim.invariants().clusters().get(data.clusterId()).membership().isVoter(data.memberId());
  }

  /** Whether all wanted voters serve the values that the clients wrote. */
  boolean isWhole() {
    return voters().stream()
            .filter(m -> m.host().disk().data().orElseThrow().version() == 0)
            .count()
        == sim.wantedSize();
  }

  static void hang(Machine machine) {
    machine.host().server().orElseThrow().hang(true);
  }

  static void load(Machine machine) {
    machine.host().suffer(Affliction.LOADING, true);
    machine.killEtcd();
  }

  static void loseData(Machine machine) {
    machine.powerOff();
    machine.wipe(true);
    machine.startAppliance();
  }

  void operation(Machine machine, Operation.Kind kind) {
    if (kind == Operation.Kind.LEAVE) {
      sim.invariants().consent().leave(machine.node());
    }
    machine.operation(
        new Operation(kind, "", "", kind.backedUp()),
        plan -> {
          if (!plan.done()) {
            machine.operation(new Operation(kind, "", plan.planId(), kind.backedUp()), done -> {});
          }
        });
  }
}
