package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.core.internal.engine.DecisionMaker;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.EtcdNet;
import sh.crit.e2d.testkit.sim.etcd.SimEtcdClient;

/**
 * One schedule: machines, faults and clients, followed by a quiet time in which the cluster must
 * become complete.
 */
public final class Simulation {
  private static final int LINES = 150;
  private static final long MILLI = 1_000_000L;

  private final FaultSchedule schedule;
  private final Variant variant;
  private final World world;
  private final SimNetwork network;
  private final Invariants invariants;
  private final EtcdNet etcds;
  private final List<Machine> allMachines = new ArrayList<>();
  private final SimStore store;
  private final SimLock.Table locks = new SimLock.Table();
  private final HealingGuard healing = new HealingGuard(this);
  private int commissioned;
  private long writes;
  private int wantedSize;
  private boolean discoveryFails;

  /** Creates a simulation with the real decision logic. */
  public Simulation(Plan plan) {
    this(FaultSchedule.of(plan), Variant.REAL);
  }

  /** Creates a simulation with chosen faults, and with replacements of some parts. */
  public Simulation(FaultSchedule schedule, Variant variant) {
    this.schedule = schedule;
    this.variant = variant;
    Plan plan = schedule.plan();
    this.commissioned = plan.machines();
    this.wantedSize = plan.size();
    this.world = new World(schedule.worldSeed());
    this.network = new SimNetwork(world, plan.most());
    this.store = new SimStore(plan.backed(), plan.apart());
    this.invariants =
        new Invariants(network, this::smallestSize, this::hosts, store, this::isGivenUp, healing);
    this.etcds = new EtcdNet(world, network, invariants, schedule.hasSickness());
    world.afterEach(new DataGuard(invariants, plan.most(), this::hosts)::check);
    for (int i = 1; i <= plan.most(); i++) {
      var host = etcds.add("10.0.0." + i);
      allMachines.add(new Machine(this, host, plan.named() ? "n" + i : ""));
    }
  }

  private boolean isGivenUp(long clusterId) {
    return allMachines.stream()
        .flatMap(m -> m.diskContent().rewind().stream())
        .anyMatch(r -> r.decided() && r.clusterId() == clusterId);
  }

  private List<EtcdHost> hosts() {
    return etcds.hosts();
  }

  /**
   * Runs the schedule to its end.
   *
   * @return its result
   * @throws Violation when an invariant was violated or the cluster did not become complete, with
   *     everything that is needed to replay it
   */
  public Outcome run() {
    try {
      FaultInjector faults = begin();
      world.runUntil(plan().faultNanos());
      return new FinalChecks(this).await(faults.injected());
    } catch (Violation e) {
      throw new Violation(e.invariant(), report(e.getMessage()), e);
    } catch (RuntimeException | StackOverflowError e) {
      throw new Violation(0, report(e.toString()), e);
    }
  }

  /** Schedules the machines' starts, the clients and the faults, without letting time pass. */
  FaultInjector begin() {
    writeLater();
    FaultInjector faults = new FaultInjector(this);
    faults.begin();
    if (schedule.hasSickness()) {
      healing.watch();
    }
    return faults;
  }

  /** Clients write through any node, all the time. Each is on the machine of its etcd. */
  private void writeLater() {
    world.after(
        world.between(100 * MILLI, 1500 * MILLI),
        () -> {
          Machine machine = machines().get(world.below(machines().size()));
          new SimEtcdClient(etcds, machine.node()).put(machine.host().clientUrl(), ++writes);
          writeLater();
        });
  }

  private String report(String problem) {
    return problem
        + "\nThe last events of seed "
        + plan().seed()
        + " with "
        + plan().size()
        + " nodes ("
        + plan()
        + ", faults "
        + schedule.faults()
        + "):\n"
        + world.trace().last(LINES)
        + new FinalChecks(this).states()
        + "\nAgain: ./mvnw -pl itests/e2d.itests.simulation -am test -Dtest=ClusterSimTest#replay"
        + " -Dsurefire.failIfNoSpecifiedTests=false "
        + schedule.options()
        + (variant.options().isEmpty() ? "" : " " + variant.options())
        + "\n";
  }

  /** Returns the decision maker of a machine; changes of its decisions are added to the trace. */
  DecisionMaker decisionMakerFor(int node) {
    DecisionMaker decisionMaker = variant.decisionMakers().apply(node);
    Decision[] last = new Decision[1];
    return (spec, seen, memory, now) -> {
      Decision d = decisionMaker.decide(spec, seen, memory, now);
      if (last[0] == null || !isSameDecision(last[0], d)) {
        String mind = d.situation().number() + " " + d.status() + ", " + d.reason() + stepOf(d);
        world.note("n%d thinks: %s %s", node + 1, mind, d.waitingFor());
      }
      last[0] = d;
      d.step().ifPresent(s -> healing.decided(allMachines.get(node), spec, seen, d.situation(), s));
      return d;
    };
  }

  private static boolean isSameDecision(Decision one, Decision other) {
    return one.situation() == other.situation()
        && one.status() == other.status()
        && one.reason().equals(other.reason())
        && stepOf(one).equals(stepOf(other));
  }

  private static String stepOf(Decision decision) {
    return decision.step().map(s -> " -> " + s.describe()).orElse("");
  }

  SimGossip gossipAt(HostPort address) {
    for (Machine machine : allMachines) {
      if (machine.address().equals(address)) {
        return machine.gossip().orElse(null);
      }
    }
    return null;
  }

  /** Returns the machine at an address, if the network leads there from a node. */
  Optional<Machine> reached(int from, HostPort address) {
    return machines().stream()
        .filter(m -> m.address().equals(address))
        .filter(m -> network.connected(SimNetwork.Channel.GOSSIP, from, m.node()))
        .findFirst();
  }

  FaultSchedule schedule() {
    return schedule;
  }

  /** Returns who is currently changing which cluster. */
  SimLock.Table locks() {
    return locks;
  }

  Variant variant() {
    return variant;
  }

  Plan plan() {
    return schedule.plan();
  }

  /** The cluster size that the operator wants; single nodes learn of it at different times. */
  int wantedSize() {
    return wantedSize;
  }

  /** Sets another size, and adds the machines that it needs. */
  void want(int size) {
    wantedSize = size;
    while (commissioned < Math.min(size, allMachines.size())) {
      Machine next = allMachines.get(commissioned++);
      next.resize(size);
      next.startAppliance();
    }
  }

  private int smallestSize() {
    return machines().stream().mapToInt(Machine::smallestSize).min().orElseThrow();
  }

  World world() {
    return world;
  }

  SimNetwork network() {
    return network;
  }

  Invariants invariants() {
    return invariants;
  }

  HealingGuard healing() {
    return healing;
  }

  Optional<Machine> leader() {
    return machines().stream().filter(Machine::leads).findFirst();
  }

  SimStore store() {
    return store;
  }

  EtcdNet etcds() {
    return etcds;
  }

  /** Returns the current machines. */
  List<Machine> machines() {
    return allMachines.subList(0, commissioned);
  }

  boolean discoveryFails() {
    return discoveryFails;
  }

  void failDiscovery(boolean fails) {
    discoveryFails = fails;
  }

  /**
   * The result of a schedule.
   *
   * @param goal whether the cluster is complete
   * @param interrupted whether the founding was interrupted so that only an operator can continue
   * @param acknowledged the number of acknowledged writes
   * @param faults how many faults of each kind there were
   * @param cures how often nodes acted on a sick member, by the situation
   * @param checks how often an invariant was checked
   * @param events the number of events
   * @param nanos virtual time
   */
  public record Outcome(
      boolean goal,
      boolean interrupted,
      int acknowledged,
      Map<FaultKind, Integer> faults,
      Map<Situation, Integer> cures,
      long checks,
      long events,
      long nanos) {}
}
