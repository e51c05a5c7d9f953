package sh.crit.e2d.testkit.sim;

import java.util.List;
import java.util.function.Predicate;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.ownership.start.StartVerdict;

/** Machines that find only each other, and share nothing with another site but the store. */
final class Site {
  private static final long SECOND = 1_000_000_000L;

  private final Simulation sim;
  private final List<Machine> machines;
  private boolean on;
  private boolean linked = true;
  private long disturbedAt;

  Site(Simulation sim, int number) {
    this(sim, sim.machines().subList(number * sim.plan().size(), (number + 1) * sim.plan().size()));
    machines.forEach(machine -> machine.site(number));
  }

  private Site(Simulation sim, List<Machine> machines) {
    this.sim = sim;
    this.machines = machines;
  }

  /** Returns some of its machines, which are switched on and off separately from now on. */
  Site part(int from, int to) {
    Site part = new Site(sim, machines.subList(from, to));
    part.on = on;
    return part;
  }

  List<Machine> machines() {
    return machines;
  }

  /** Sets the clocks of all its machines forward by up to a day. */
  void setClocks() {
    long nanos = sim.world().between(0, 86_400 * SECOND);
    machines.forEach(machine -> machine.diskContent().jump(nanos));
  }

  void switchOn() {
    if (!on) {
      on = true;
      disturbedAt = sim.world().now();
      machines.forEach(
          m -> sim.world().after(sim.world().between(0, SECOND / 2), m::startAppliance));
    }
  }

  void switchOff() {
    on = false;
    machines.forEach(Machine::powerOff);
  }

  void loseData() {
    switchOff();
    machines.forEach(machine -> machine.wipe(true));
  }

  void link(boolean toStore) {
    if (linked != toStore) {
      machines.forEach(m -> sim.world().note("n%d reaches the store: %s", m.node() + 1, toStore));
      linked = toStore;
      disturbedAt = sim.world().now();
      machines.forEach(machine -> sim.store().cut(machine.node(), !toStore));
    }
  }

  void restartAppliances() {
    if (on) {
      machines.forEach(Machine::crashAppliance);
      machines.forEach(Machine::startAppliance);
    }
  }

  /** Gives the operation that the nodes name. */
  void takeOver() {
    operation(Operation.Kind.TAKEOVER, "");
  }

  void recover() {
    operation(Operation.Kind.RECOVER, first().configuredName());
  }

  /** Gives the first node a command, and confirms its plan. */
  void operation(Operation.Kind kind, String subject) {
    Operation operation = new Operation(kind, subject, "", kind.backedUp());
    first()
        .operation(
            operation, plan -> first().operation(operation.confirmed(plan.planId()), done -> {}));
  }

  private Machine first() {
    return machines.get(0);
  }

  boolean isOn() {
    return on;
  }

  /** Whether its nodes have run and reached the store for so long. */
  boolean hasAnsweredFor(long nanos) {
    return on && linked && sim.world().now() - disturbedAt >= nanos;
  }

  boolean isLinked() {
    return linked;
  }

  /** Whether the record names this site's cluster and one of its machines. */
  boolean isRecorded() {
    return sim.store()
        .sharedOwner()
        .map(OwnerRecord::owner)
        .filter(owner -> machines.stream().anyMatch(m -> isIn(owner, m)))
        .isPresent();
  }

  private static boolean isIn(ClusterInstance owner, Machine machine) {
    return owner.machines().containsKey(machine.host().address() + ":2380")
        && machine
            .host()
            .disk()
            .data()
            .filter(d -> owner.isSame(ClusterInstance.of(d.clusterId(), d.lastTerm(), "")))
            .isPresent();
  }

  boolean hasQuorum() {
    return serves() && all(s -> s.seen().cluster().value().isPresent());
  }

  boolean owns() {
    return hasQuorum()
        && finds(
            s -> s.verdict() == Ownership.Verdict.OWNER && s.finding() == Ownership.Finding.NONE);
  }

  boolean hasData() {
    return machines.stream().anyMatch(m -> m.host().disk().data().isPresent());
  }

  boolean hasAllData() {
    return machines.stream().allMatch(m -> m.host().disk().data().isPresent());
  }

  boolean serves() {
    return machines.stream().anyMatch(m -> m.hasWorkedFor(0));
  }

  /** Whether enough etcds run for a quorum, also during an election. */
  boolean runs() {
    return 2 * machines.stream().filter(m -> m.host().server().isPresent()).count()
        > machines.size();
  }

  boolean waitsForOperation() {
    return machines.stream()
        .allMatch(
            m -> m.snapshot().filter(s -> s.decision().start() == StartVerdict.REFUSE).isPresent());
  }

  /** Whether all of its nodes have found this out about the store. */
  boolean finds(Predicate<Ownership> what) {
    return all(s -> s.seen().peers().signs().store().value().filter(what).isPresent());
  }

  private boolean all(Predicate<EngineState> what) {
    return machines.stream().allMatch(m -> m.snapshot().filter(what).isPresent());
  }
}
