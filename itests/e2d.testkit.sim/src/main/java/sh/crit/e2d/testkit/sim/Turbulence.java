package sh.crit.e2d.testkit.sim;

/** Faults that strike a group beside its story. None of them loses data. */
final class Turbulence {
  /** No fault begins later, and the network is well again by then. */
  static final int SECONDS = 120;

  private static final long SECOND = 1_000_000_000L;

  private final Simulation sim;
  private final MachineGroup group;
  private final SeededRandom random;
  private final NetworkFaults network;
  private final MachineFaults machines;

  Turbulence(Simulation sim, MachineGroup group, SeededRandom random) {
    this.sim = sim;
    this.group = group;
    this.random = random;
    this.network = new NetworkFaults(sim);
    this.machines = new MachineFaults(sim, new Operator(sim));
  }

  void begin() {
    for (long left = random.between(2, 10); left > 0; left--) {
      sim.world().after(random.between(0, SECONDS * SECOND / (1 + random.below(3))), this::strike);
    }
    sim.world().after(SECONDS * SECOND, network::end);
  }

  private void strike() {
    if (sim.machines().isEmpty()) {
      return;
    }
    Machine machine = sim.machines().get(random.below(sim.machines().size()));
    switch (random.below(12)) {
      case 0, 1 -> network.split(random);
      case 2 -> network.flap(random);
      case 3 -> network.block(machine, random);
      case 4 -> network.disturb(random);
      case 5 -> machines.crash(machine, random);
      case 6 -> machines.powerOff(machine, random);
      case 7 -> machine.killEtcd();
      case 8 -> machines.failStore(random);
      case 9 -> mislead(MachineGroup.Answers.LATE);
      case 10 -> mislead(MachineGroup.Answers.NOT_AT_ALL);
      default -> mislead(MachineGroup.Answers.WITH_NOBODY);
    }
  }

  private void mislead(MachineGroup.Answers how) {
    // A new node that needs no other, and has only a list without the others, cannot know of them.
    if (group.plan().size() > 1 || group.plan().has(GroupPlan.Support.STATES)) {
      group.answer(how);
      sim.world()
          .after(
              random.between(SECOND, 60 * SECOND), () -> group.answer(MachineGroup.Answers.WELL));
    }
  }
}
