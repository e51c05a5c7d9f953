package sh.crit.e2d.testkit.sim;

import java.util.List;

/**
 * Gives up the members while they are off, restores their cluster on the spares, and switches them
 * on again at a bad moment. One sign of the successor is always left, because without any they
 * start.
 */
final class RestoreElsewhere {
  private static final long SECOND = 1_000_000_000L;

  /** What the successor is like when the previous members return. */
  private enum Moment {
    RUNNING,
    WITHOUT_NODES,
    CUT_OFF,
    SWITCHED_OFF
  }

  private final Simulation sim;
  private boolean done;

  RestoreElsewhere(Simulation sim) {
    this.sim = sim;
  }

  void restore(SeededRandom random) {
    List<Machine> previous =
        sim.machines().stream().filter(m -> m.hasWorkedFor(10 * SECOND)).toList();
    List<Machine> spares =
        sim.machines().stream().filter(m -> m.host().disk().data().isEmpty()).toList();
    int size = sim.plan().size();
    boolean late = sim.world().now() > 60 * SECOND;
    if (done || late || !sim.store().holds() || previous.size() != size || spares.size() != size) {
      return;
    }
    done = true;
    sim.machines().forEach(Machine::powerOff);
    previous.forEach(machine -> machine.name(false));
    sim.invariants().consent().giveUp(previous.stream().map(Machine::host).toList());
    sim.invariants().consent().goesOnAlone();
    spares.forEach(machine -> machine.wipe(true));
    spares.forEach(Machine::startAppliance);
    sim.world().after(120 * SECOND, () -> switchOn(previous, spares, random));
  }

  private void switchOn(List<Machine> previous, List<Machine> successor, SeededRandom random) {
    Moment moment = Moment.values()[random.below(Moment.values().length)];
    sim.world().note("the former members return, and their successor is %s", moment);
    switch (moment) {
      case RUNNING -> sim.store().fail(0, true);
      case WITHOUT_NODES -> {
        sim.store().forgetRestores();
        successor.forEach(Machine::crashAppliance);
        successor.forEach(
            m -> sim.world().after(Machine.HEALTH_TIMEOUT.toNanos() / 2, m::startAppliance));
      }
      case CUT_OFF -> cutOff(successor);
      case SWITCHED_OFF -> successor.forEach(Machine::powerOff);
    }
    previous.forEach(machine -> machine.name(true));
    previous.forEach(m -> sim.world().after(random.between(0, 3 * SECOND), m::startAppliance));
    sim.world().after(90 * SECOND, () -> previous.forEach(RestoreElsewhere::wipe));
  }

  private static void wipe(Machine machine) {
    machine.powerOff();
    machine.wipe(true);
    machine.startAppliance();
  }

  private void cutOff(List<Machine> successor) {
    int[] groups = new int[sim.network().nodes()];
    successor.forEach(machine -> groups[machine.node()] = 1);
    for (SimNetwork.Channel channel : SimNetwork.Channel.values()) {
      sim.network().split(channel, groups);
    }
  }

  /** Returns a plan with as many spares as members, one store for all, and enough time. */
  static Plan planFor(Plan any) {
    return new Plan(
        any.seed(),
        any.size(),
        any.size(),
        true,
        false,
        Plan.Wipes.NONE,
        300 * SECOND,
        SECOND,
        5 * SECOND,
        false,
        false,
        true,
        true,
        false,
        false);
  }
}
