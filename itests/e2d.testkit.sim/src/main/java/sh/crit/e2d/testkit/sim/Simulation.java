package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.core.internal.engine.DecisionMaker;
import sh.crit.e2d.core.internal.engine.discovery.Discovery;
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
  private final HaltGuard halts = new HaltGuard(this);
  private final List<Machine> current = new ArrayList<>();
  private final Optional<MachineGroup> group;
  private long writes;
  private int wantedSize;
  private boolean discoveryFails;
  private IntFunction<Discovery> discoveries = node -> new SimDiscovery(this, node);

  /** Creates a simulation with the real decision logic. */
  public Simulation(Plan plan) {
    this(FaultSchedule.of(plan), Variant.REAL);
  }

  /** Creates a simulation with chosen faults, and with replacements of some parts. */
  public Simulation(FaultSchedule schedule, Variant variant) {
    this(schedule, variant, Optional.empty());
  }

  /** With the plan of a group, there are no machines until the group launches them. */
  Simulation(FaultSchedule schedule, Variant variant, Optional<GroupPlan> life) {
    this.schedule = schedule;
    this.variant = variant;
    Plan plan = schedule.plan();
    int most = life.isPresent() ? GroupPlan.MOST : plan.most();
    this.wantedSize = plan.size();
    this.world = new World(schedule.worldSeed());
    this.network = new SimNetwork(world, most);
    this.store =
        new SimStore(plan.backed(), plan.apart(), life.filter(GroupPlan::verified).isPresent());
    this.invariants =
        new Invariants(network, this::smallestSize, this::hosts, store, this::isGivenUp, healing);
    this.etcds =
        new EtcdNet(world, network, invariants, schedule.hasImpairment() || life.isPresent());
    world.afterEach(new DataGuard(invariants, most, this::hosts)::check);
    this.group = life.map(of -> new MachineGroup(this, of));
    invariants.consent().removeAfter(healthTimeout());
    if (group.isEmpty()) {
      for (int i = 1; i <= most; i++) {
        create("10.0.0." + i, plan.named() ? "n" + i : "");
      }
      current.addAll(allMachines.subList(0, plan.machines()));
    }
  }

  /** Creates a machine that is switched off. */
  Machine create(String address, String name) {
    Machine machine = new Machine(this, etcds.add(address), name);
    allMachines.add(machine);
    return machine;
  }

  /** Makes a machine one of the current ones, and starts it. */
  void switchOn(Machine machine) {
    current.add(machine);
    machine.startAppliance();
  }

  /** Takes a machine off the network, so that no repair of a fault starts it. */
  void switchOff(Machine machine) {
    machine.powerOff();
    current.remove(machine);
  }

  Optional<MachineGroup> group() {
    return group;
  }

  Duration healthTimeout() {
    return group
        .map(g -> Duration.ofSeconds(g.plan().healthSeconds()))
        .orElse(Machine.HEALTH_TIMEOUT);
  }

  /**
   * Blocked operations are nested and hold up other machines, which would spoil a group's times.
   */
  long longestBlock() {
    return group.map(g -> (g.plan().turbulent() ? 3000 : 300) * MILLI).orElse(Long.MAX_VALUE);
  }

  private boolean isGivenUp(long clusterId) {
    return allMachines.stream()
        .flatMap(m -> m.diskContent().inPlaceRestore().stream())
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
    if (schedule.hasImpairment()) {
      healing.watch();
    }
    return faults;
  }

  /** Clients write through any node, all the time. Each is on the machine of its etcd. */
  void writeLater() {
    world.after(
        world.between(100 * MILLI, 1500 * MILLI),
        () -> {
          if (!current.isEmpty()) {
            Machine machine = machines().get(world.below(machines().size()));
            new SimEtcdClient(etcds, machine.node()).put(machine.host().clientUrl(), ++writes);
          }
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
      halts.decided(allMachines.get(node).host(), d);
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
    while (current.size() < Math.min(size, allMachines.size())) {
      Machine next = allMachines.get(current.size());
      next.resize(size);
      switchOn(next);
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

  HaltGuard halts() {
    return halts;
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

  Machine machine(int node) {
    return allMachines.get(node);
  }

  /** Returns the current machines. */
  List<Machine> machines() {
    return Collections.unmodifiableList(current);
  }

  /** Creates the discovery of a node that starts. */
  Discovery discovery(int node) {
    return discoveries.apply(node);
  }

  void discoverBy(IntFunction<Discovery> other) {
    discoveries = other;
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
   * @param interrupted whether the bootstrap was interrupted so that only an operator can continue
   * @param acknowledged the number of acknowledged writes
   * @param faults how many faults of each kind there were
   * @param cures how often nodes acted on an unhealthy member, by the situation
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
