package sh.crit.e2d.testkit.sim;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Switches a site off that may start etcd before the framework, and on again in one of several
 * ways.
 */
record PowerOutages(Simulation sim, Site site, Site other) {
  private static final long SECOND = 1_000_000_000L;

  TwoSites.End play() {
    losePower();
    switch (sim.world().below(site.machines().size() == 1 ? 3 : 5)) {
      case 0, 1 -> raceRestore();
      case 2 -> meetUnrecordedSuccessor();
      case 3 -> bootApart();
      default -> loseTwoDisks();
    }
    return TwoSites.End.RESUMED;
  }

  private void losePower() {
    await(
        400,
        () -> site.owns() && site.machines().stream().allMatch(this::isPrepared),
        "the nodes save no bookmark");
    sim.invariants().consent().fork();
    site.switchOff();
    pass(30);
  }

  private boolean isPrepared(Machine machine) {
    return machine.diskContent().permit().isPresent()
        && machine
            .diskContent()
            .owner()
            .bookmark()
            .filter(b -> sim.store().sharedOwner().equals(Optional.of(b.record())))
            .isPresent();
  }

  /**
   * The other site asks and claims at any point before the launcher's read, or between it and the
   * first turn.
   */
  private void raceRestore() {
    if (sim.world().chance(0.4)) {
      other.switchOn();
      pass(sim.world().below(60));
    }
    boolean replaced = other.isRecorded();
    sim.store().bundleDelay(sim.world().between(0, 70 * SECOND));
    site.machines().forEach(Machine::startAppliance);
    sim.store().bundleDelay(0);
    sim.invariants().require(23, !replaced || !site.runs(), "the launcher starts replaced data");
    pass(sim.world().below(20));
    other.switchOn();
    await(400, () -> prevails(site, other) || prevails(other, site), "two clusters serve, or none");
  }

  private static boolean prevails(Site winner, Site loser) {
    return winner.owns() && !loser.runs() && loser.waitsForOperation();
  }

  private void meetUnrecordedSuccessor() {
    restoreUnrecorded();
    site.switchOn();
    requireOnlySuccessor();
  }

  /** Meets an unrecorded successor on machines that need a minute to load discovery's client. */
  void loadDiscoverySlowly(boolean etcdFirst) {
    losePower();
    restoreUnrecorded();
    if (!etcdFirst) {
      site.machines().forEach(machine -> machine.diskContent().permit(Optional.empty()));
    }
    sim.store().loading(true);
    sim.failDiscovery(true);
    site.switchOn();
    pass(60);
    sim.invariants().require(23, site.runs() == etcdFirst, "etcd runs: %s", site.runs());
    sim.store().loading(false);
    sim.failDiscovery(false);
    requireOnlySuccessor();
  }

  /** The successor has another store, so only discovery leads to it. */
  private void restoreUnrecorded() {
    Runnable undo = sim.store().checkpoint();
    other.switchOn();
    await(400, other::owns, "the lost site is not restored");
    other.link(false);
    other.machines().forEach(machine -> machine.host().disk().data().orElseThrow().jumpRevision());
    undo.run();
    other.machines().forEach(machine -> machine.site(0));
    for (SimNetwork.Channel channel : SimNetwork.Channel.values()) {
      sim.network().split(channel, new int[sim.network().nodes()]);
    }
  }

  private void requireOnlySuccessor() {
    // After its start, a node waits up to 30 s for the backup of the replaced data.
    pass(40);
    for (int i = 0; i < 60; i++) {
      sim.invariants()
          .require(
              23,
              !site.runs() && other.runs(),
              "replaced data serves beside a successor that it hears");
      pass(1);
    }
  }

  /** The first machine must neither stop its etcd nor change the record. */
  private void bootApart() {
    List<Machine> machines = site.machines();
    machines.get(0).startAppliance();
    pass(List.of(0, 2, 20).get(sim.world().below(3)));
    machines.get(1).startAppliance();
    boolean asksDiscovery = sim.store().isDirectory() && !sim.plan().isListStatic();
    sim.invariants()
        .require(7, site.runs() || asksDiscovery, "the second machine does not start etcd first");
    pass(20);
    machines.get(2).startAppliance();
    await(200, site::owns, "the cluster does not return");
  }

  /** The survivor's etcd must not add a second timeout to the recovery. */
  private void loseTwoDisks() {
    sim.invariants().consent().goesOnAlone();
    site.part(1, 3).loseData();
    site.machines().forEach(Machine::startAppliance);
    await(
        (int) Machine.HEALTH_TIMEOUT.toSeconds() + 15,
        () -> site.machines().get(0).diskContent().permit().isEmpty(),
        "the recovery begins late");
    await(400, site::owns, "the cluster is not recovered");
  }

  private void pass(int seconds) {
    sim.world().runUntil(sim.world().now() + seconds * SECOND);
  }

  private void await(int seconds, BooleanSupplier condition, String otherwise) {
    for (int i = 0; i < seconds && !condition.getAsBoolean(); i++) {
      pass(1);
    }
    sim.invariants().require(7, condition.getAsBoolean(), "%s", otherwise);
  }
}
