package sh.crit.e2d.testkit.sim;

import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import sh.crit.e2d.testkit.sim.etcd.Affliction;
import sh.crit.e2d.testkit.sim.etcd.EtcdServer;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/** The faults that leave a member alive but unhealthy. Half of them hit the leader. */
final class UnhealthyFaults {
  private static final long SECOND = 1_000_000_000L;

  private final Simulation sim;
  private final World world;
  private boolean over;

  UnhealthyFaults(Simulation sim) {
    this.sim = sim;
    this.world = sim.world();
  }

  void inject(FaultKind fault, Machine drawn, SeededRandom random) {
    Machine machine = random.chance(0.5) ? sim.leader().orElse(drawn) : drawn;
    List<Machine> one = List.of(machine);
    List<Machine> some = some(machine, random);
    long nanos = random.between(SECOND, (random.chance(0.3) ? 15 : 150) * SECOND);
    switch (fault) {
      case ONE_DISK_SLOW -> suffer(one, Affliction.SLOW_DISK, nanos);
      case ALL_DISKS_SLOW -> suffer(sim.machines(), Affliction.SLOW_DISK, nanos);
      case DISK_FLAPS -> some.forEach(m -> flap(m, random.between(3, 10), random));
      case EVERY_LEADER_SLOW -> suffer(sim.machines(), Affliction.SLOW_WHILE_LEADING, nanos);
      case DISK_STALLS -> suffer(some, Affliction.STALLED_DISK, nanos);
      case PROCESSOR_LACKS -> suffer(some, Affliction.LACKS_PROCESSOR, nanos);
      case PEER_LINKS_BREAK -> cut(machine, some(drawn, random), nanos);
      case ETCD_HANGS -> some.forEach(m -> hang(m, nanos));
      case LONG_LOADING -> {
        suffer(some, Affliction.LOADING, nanos);
        some.forEach(Machine::killEtcd);
      }
      case CRASH_LOOP -> suffer(some, Affliction.CRASHING, nanos);
      case VALUES_DIFFER -> some.forEach(m -> m.alterValues(random.between(1, 3)));
      case VITALS_MISSING -> some.forEach(m -> during(nanos, on -> m.measure(!on)));
      case MANUAL_HEALING -> sim.machines().forEach(m -> during(nanos, on -> m.heal(!on)));
      default -> throw new IllegalArgumentException(fault + " is no affliction");
    }
  }

  /** Returns mostly this machine alone, sometimes with a second one, and rarely all. */
  private List<Machine> some(Machine first, SeededRandom random) {
    List<Machine> all = sim.machines();
    if (random.chance(0.7)) {
      return List.of(first);
    }
    return random.chance(0.7) ? List.of(first, all.get((first.node() + 1) % all.size())) : all;
  }

  private void during(long nanos, Consumer<Boolean> fault) {
    fault.accept(true);
    world.after(nanos, () -> fault.accept(false));
  }

  private void suffer(List<Machine> machines, Affliction affliction, long nanos) {
    machines.forEach(m -> during(nanos, on -> m.host().suffer(affliction, on)));
  }

  private void flap(Machine machine, long times, SeededRandom random) {
    if (!over && times > 0) {
      long nanos = random.between(SECOND, 20 * SECOND);
      suffer(List.of(machine), Affliction.SLOW_DISK, nanos);
      world.after(
          nanos + random.between(SECOND, 20 * SECOND), () -> flap(machine, times - 1, random));
    }
  }

  private void hang(Machine machine, long nanos) {
    machine
        .host()
        .server()
        .ifPresent(server ->
            during(3 * nanos, server.serves() && nanos % 2 == 0 ? server::deadlock : server::hang));
  }

  /** Cuts the links to the others; all links if the machine itself is among those. */
  private void cut(Machine machine, List<Machine> others, long nanos) {
    (others.contains(machine) ? sim.machines() : others).forEach(machine::cutPeerLink);
    world.after(nanos, sim.network()::heal);
  }

  /** Cures the machines. Hung etcds and altered values are left to the nodes. */
  void end() {
    over = true;
    for (Machine machine : sim.machines()) {
      EnumSet.allOf(Affliction.class).forEach(s -> machine.host().suffer(s, false));
      machine.measure(true);
      machine.heal(true);
    }
    operate();
  }

  /** Does what the nodes leave to their operator. */
  private void operate() {
    wakeIfAllHang();
    rewriteIfUndecided();
    world.after(10 * SECOND, this::operate);
  }

  /** Writes the differing keys again if no version has a majority. */
  private void rewriteIfUndecided() {
    List<MemberData> all =
        sim.machines().stream().flatMap(m -> m.host().disk().data().stream()).toList();
    if (all.stream().map(MemberData::version).distinct().count() > 1
        && all.stream().noneMatch(sim.healing()::isContradicted)) {
      sim.machines().forEach(m -> m.alterValues(0));
    }
  }

  private void wakeIfAllHang() {
    List<EtcdServer> all =
        sim.machines().stream().flatMap(m -> m.host().server().stream()).toList();
    if (all.size() > 1 && all.stream().allMatch(EtcdServer::hangs)) {
      all.forEach(server -> server.hang(false));
      all.forEach(server -> server.deadlock(false));
    }
  }
}
