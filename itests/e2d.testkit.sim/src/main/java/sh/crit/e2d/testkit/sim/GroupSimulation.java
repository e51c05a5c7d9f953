package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.api.model.CloudMachine;

/**
 * One life of a group of machines: it bootstraps a cluster, goes through a story, and must be
 * whole.
 */
final class GroupSimulation {
  private static final long SECOND = 1_000_000_000L;
  private static final int LINES = 400;
  private static final int ORDERS = 6;

  /**
   * The result of a schedule.
   *
   * @param helped whether the nodes needed an operator
   * @param events the number of events
   */
  record Result(boolean helped, long events) {}

  private final GroupPlan plan;
  private final Simulation sim;
  private final MachineGroup group;
  private final SeededRandom random;
  private final RoutineGuard guard;
  private boolean helped;

  GroupSimulation(GroupPlan plan, Variant variant) {
    this.plan = plan;
    this.sim = new Simulation(plan.schedule(), variant, Optional.of(plan));
    this.group = sim.group().orElseThrow();
    this.random = new SeededRandom(~plan.seed());
    this.guard = new RoutineGuard(sim);
  }

  /**
   * Runs the schedule to its end.
   *
   * @throws Violation with everything that is needed to replay it
   */
  Result run() {
    try {
      found();
      if (plan.turbulent()) {
        new Turbulence(sim, group, new SeededRandom(random.seed())).begin();
      }
      plan.story().play(this);
      pass(5);
      return new Result(helped, sim.world().happened());
    } catch (Violation e) {
      throw new Violation(e.invariant(), report(e.getMessage()), e);
    } catch (RuntimeException e) {
      throw new Violation(0, report(e.toString()), e);
    }
  }

  private void found() {
    sim.writeLater();
    guard.watch();
    // The draw keeps the seeds in GroupSimTest on their schedules.
    random.chance(0.5);
    for (int i = 0; i < plan.size() + plan.spares(); i++) {
      group.launch();
    }
    await(120, "the founding", () -> isWhole() && sim.store().holds());
    pass(between(6, 15));
  }

  private String report(String problem) {
    return problem
        + "\nThe last events of "
        + plan
        + ":\n"
        + sim.world().trace().last(LINES)
        + new FinalChecks(sim).states()
        + "\nAgain: ./mvnw -pl itests/e2d.itests.simulation -am test -Dtest=GroupSimTest"
        + " -Dsurefire.failIfNoSpecifiedTests=false -De2d.sim.groups=1 -De2d.sim.seed="
        + plan.seed()
        + "\n";
  }

  GroupPlan plan() {
    return plan;
  }

  Simulation sim() {
    return sim;
  }

  MachineGroup group() {
    return group;
  }

  int between(int low, int high) {
    return (int) random.between(low, high);
  }

  boolean toss() {
    return random.chance(0.5);
  }

  List<GroupMachine> shuffled(List<GroupMachine> machines) {
    List<GroupMachine> mixed = new ArrayList<>();
    machines.forEach(m -> mixed.add(random.below(mixed.size() + 1), m));
    return mixed;
  }

  /** Returns the voters that stay, in any order. */
  List<GroupMachine> voters() {
    return shuffled(group.staying().stream().filter(this::votes).toList());
  }

  boolean votes(GroupMachine machine) {
    return machine
        .machine()
        .host()
        .disk()
        .data()
        .filter(
            d -> sim.invariants().clusters().get(d.clusterId()).membership().isVoter(d.memberId()))
        .isPresent();
  }

  /** Launches machines until so many stay. */
  void fillTo(int capacity) {
    while (group.staying().size() < capacity) {
      group.launch();
    }
  }

  /** Launches machines until there are so many spares, and waits until they run. */
  void addSpares(int spares) {
    fillTo(plan.size() + spares);
    awaitWhole(60);
    pass(between(2, 10));
  }

  /** Restarts one node that will survive a loss, with {@code cluster.keepVolumes}. */
  void makeOneWaitForVolumes(List<GroupMachine> lost) {
    Machine chosen =
        shuffled(group.staying().stream().filter(m -> !lost.contains(m)).toList()).get(0).machine();
    chosen.crashAppliance();
    // The draw keeps the seeds in GroupSimTest on their schedules.
    toss();
    chosen.setKeepVolumes();
    chosen.startAppliance();
    pass(15);
  }

  /** Lets these nodes reach only each other. */
  void cutOff(List<GroupMachine> machines) {
    int[] sides = new int[GroupPlan.MOST];
    machines.forEach(m -> sides[m.machine().node()] = 1);
    sim.world().note("cut off: %s", machines.stream().map(GroupMachine::id).toList());
    for (SimNetwork.Channel channel : SimNetwork.Channel.values()) {
      sim.network().split(channel, sides);
    }
  }

  /** Expects every write to be kept. Beside other faults, that needs a platform that waits. */
  void expectEveryWrite() {
    boolean waits = plan.has(GroupPlan.Support.HOOKS) && plan.story().endsMachinesByHooks();
    if (!plan.turbulent() || waits) {
      guard.expectEveryWrite();
    }
  }

  /** Expects the quorum too, unless there are other faults. */
  void expectService() {
    expectEveryWrite();
    if (!plan.turbulent()) {
      guard.expectQuorum();
    }
  }

  /** Checks a part of invariant 20 that other faults may spoil. */
  void expect(boolean holds, String otherwise) {
    sim.invariants().require(20, holds || plan.turbulent(), "%s", otherwise);
  }

  void pass(int seconds) {
    sim.world().runUntil(sim.world().now() + seconds * SECOND);
  }

  /** Lets time pass until the condition holds; returns whether it did so in time. */
  boolean within(int seconds, BooleanSupplier condition) {
    World world = sim.world();
    long end = world.now() + seconds * SECOND;
    while (!condition.getAsBoolean()) {
      if (world.now() >= end) {
        return false;
      }
      world.runUntil(world.now() + SECOND / 4);
    }
    return true;
  }

  private int allowing(int seconds) {
    return plan.turbulent() ? seconds + Turbulence.SECONDS + 60 + plan.healthSeconds() : seconds;
  }

  /** Requires that something happens in time, which is longer beside other faults. */
  void await(int seconds, String what, BooleanSupplier condition) {
    sim.invariants()
        .require(
            7,
            within(allowing(seconds), condition),
            "%s takes more than %d s",
            what,
            allowing(seconds));
  }

  void awaitGone(List<GroupMachine> machines) {
    await(
        180,
        "the termination",
        () -> machines.stream().allMatch(m -> m.is(CloudMachine.State.GONE)));
  }

  private boolean isWhole() {
    return sim.leader().isPresent()
        && group.staying().stream().allMatch(m -> m.is(CloudMachine.State.RUNNING))
        && group.staying().stream().filter(this::votes).count() == plan.size()
        && new FinalChecks(sim).goal().isEmpty();
  }

  /**
   * Requires a complete cluster. Only other faults, which can hide a proof, excuse an operation.
   */
  void awaitWhole(int seconds) {
    if (plan.turbulent()) {
      awaitWholeWithHelp(seconds);
    } else {
      await(seconds, "a complete cluster", this::isWhole);
    }
  }

  /** Requires a complete cluster, if need be after the orders that the nodes name. */
  void awaitWholeWithHelp(int seconds) {
    boolean whole = within(allowing(seconds), this::isWhole);
    for (int i = 0; i < ORDERS && !whole; i++) {
      helped = true;
      new GroupOperator(sim).followAdvice();
      whole = within(90, this::isWhole);
    }
    sim.invariants().require(7, whole, "the nodes name no order that completes the cluster");
  }
}
