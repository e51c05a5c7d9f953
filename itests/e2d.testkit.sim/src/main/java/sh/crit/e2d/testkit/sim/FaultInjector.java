package sh.crit.e2d.testkit.sim;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Starts the machines, injects the planned faults and repairs them, until the time is over. */
final class FaultInjector {
  private static final long SECOND = 1_000_000_000L;

  private final Simulation sim;
  private final World world;
  private final MachineFaults machines;
  private final NetworkFaults network;
  private final Operator operator;
  private final UnhealthyFaults unhealthy;
  private final RestoreElsewhere elsewhere;
  private final Map<FaultKind, Integer> injected = new EnumMap<>(FaultKind.class);

  FaultInjector(Simulation sim) {
    this.sim = sim;
    this.world = sim.world();
    this.network = new NetworkFaults(sim);
    this.operator = new Operator(sim);
    this.unhealthy = new UnhealthyFaults(sim);
    this.elsewhere = new RestoreElsewhere(sim);
    this.machines = new MachineFaults(sim, operator);
  }

  void begin() {
    for (Machine machine : sim.machines()) {
      world.after(world.between(0, sim.plan().startNanos()), machine::startAppliance);
    }
    sim.schedule().faults().forEach(f -> world.after(f.atNanos(), () -> inject(f)));
    world.after(sim.plan().faultNanos(), this::end);
  }

  private void inject(PlannedFault planned) {
    injected.merge(planned.fault(), 1, Integer::sum);
    world.note("fault %s", planned);
    List<Machine> all = sim.machines();
    Machine machine = all.get(planned.place() % all.size());
    SeededRandom random = planned.random();
    if (FaultKind.UNHEALTHY.contains(planned.fault())) {
      unhealthy.inject(planned.fault(), machine, random);
      return;
    }
    switch (planned.fault()) {
      case RESPITE -> {}
      case E2D_CRASH -> machines.crash(machine, random);
      case BUNDLE_SWAP -> machine.restartEngine();
      case ETCD_KILL -> machine.killEtcd();
      case POWER_OFF -> machines.powerOff(machine, random);
      case LONG_OUTAGE -> machines.outage(machine, random);
      case POWER_CYCLE -> machines.powerCycle(random);
      case DATA_LOSS -> machines.lose(machine, random);
      case TOTAL_LOSS -> machines.loseAll(random);
      case ADDRESS_CHANGE -> machines.move(machine, random);
      case ADDRESSES_SHUFFLED -> machines.shuffle(random);
      case RESTORED_ELSEWHERE -> elsewhere.restore(random);
      case MACHINE_COPIED -> machines.copy(machine);
      case SUSPENSION -> machine.freeze(random.between(SECOND, 60 * SECOND));
      case SLOW_DISK -> machines.slowDisk(machine, random);
      case LATE_DISK -> machines.mountLate(machine, random);
      case FULL_DISK -> machines.fillDisk(machine, random);
      case DISK_MISREAD -> machines.misread(machine, random);
      case CLOCK_JUMP -> machines.jump(machine, random);
      case DISCOVERY_FAILURE -> machines.failDiscovery(random);
      case STORE_FAILURE -> machines.failStore(random);
      case PARTITION -> network.split(random);
      case FLAPPING_PARTITION -> network.flap(random);
      case ONE_WAY_DROP -> network.block(machine, random);
      case SLOW_AND_LOSSY -> network.disturb(random);
      case GOSSIP_TURMOIL -> network.reorder(random);
      default -> operator.act(planned.fault(), machine, random);
    }
  }

  /** Returns how often each fault was injected. */
  Map<FaultKind, Integer> injected() {
    return Map.copyOf(injected);
  }

  private void end() {
    world.note("the faults are over");
    network.end();
    sim.failDiscovery(false);
    sim.store().repair();
    sim.machines().forEach(m -> m.diskContent().repair());
    sim.machines().forEach(Machine::mount);
    sim.machines().forEach(Machine::startAppliance);
    operator.end();
    if (sim.schedule().hasImpairment()) {
      unhealthy.end();
    }
  }
}
