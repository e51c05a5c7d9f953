package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;

/** An auto scaling group over three zones, and what its API tells. No address is used twice. */
final class MachineGroup {
  private static final long SECOND = 1_000_000_000L;
  private static final List<String> ZONES = List.of("a", "b", "c");

  /** How the API answers. */
  enum Answers {
    WELL,
    LATE,
    WITH_NOBODY,
    NOT_AT_ALL
  }

  private final Simulation sim;
  private final GroupPlan plan;
  private final List<GroupMachine> all = new ArrayList<>();
  private final List<String> zones = new ArrayList<>(ZONES);
  private final Set<String> detached = new HashSet<>();
  private final long usualLag;
  private final long forgetsAfter;
  private Answers answers = Answers.WELL;

  MachineGroup(Simulation sim, GroupPlan plan) {
    this.sim = sim;
    this.plan = plan;
    this.usualLag = sim.world().between(0, 5 * SECOND);
    // Often less than healthCheckTimeout, so that the nodes have to remember what they were told.
    this.forgetsAfter = sim.world().between(90 * SECOND, 600 * SECOND);
  }

  GroupPlan plan() {
    return plan;
  }

  GroupMachine at(int node) {
    return all.get(node);
  }

  List<GroupMachine> staying() {
    return all.stream().filter(GroupMachine::stays).toList();
  }

  /** Starts a new machine. */
  GroupMachine launch() {
    GroupMachine next = create();
    next.start();
    return next;
  }

  /** Starts a new machine with the volume and the configuration of a terminated one. */
  GroupMachine launchWithVolumeOf(GroupMachine previous) {
    GroupMachine next = create(previous.zone(), previous.machine().configuredName());
    next.machine().copy(previous.machine());
    previous.machine().host().disk().lose();
    next.start();
    return next;
  }

  /** Starts a new machine for the warm pool. */
  GroupMachine launchInReserve() {
    GroupMachine next = create();
    next.warmUp();
    return next;
  }

  private GroupMachine create() {
    String emptiest = Collections.min(zones, Comparator.comparingLong(this::machinesIn));
    return create(emptiest, plan.named() ? "n" + (all.size() + 1) : "");
  }

  private long machinesIn(String zone) {
    return staying().stream().filter(m -> m.zone().equals(zone)).count();
  }

  /** A subnet lies in one zone, and a later machine may have a lower address. */
  private GroupMachine create(String zone, String name) {
    String address =
        "10." + ZONES.indexOf(zone) + "." + sim.world().below(10) + "." + (all.size() + 1);
    GroupMachine next = new GroupMachine(sim, plan, sim.create(address, name), zone);
    all.add(next);
    return next;
  }

  /** Launches nothing in this zone any more. */
  void avoid(String zone) {
    zones.remove(zone);
  }

  /** Leaves a machine out of the list while it is stopped, like one of another group. */
  void detach(GroupMachine machine) {
    detached.add(machine.id());
  }

  void answer(Answers how) {
    sim.world().note("the platform answers %s", how);
    answers = how;
    if (how == Answers.LATE || how == Answers.WITH_NOBODY) {
      all.forEach(m -> sim.invariants().consent().unname(m.machine().node()));
    }
  }

  void requireAnswer() throws E2dException {
    if (answers == Answers.NOT_AT_ALL) {
      throw new E2dException(
          ErrorCode.UNREACHABLE, "sim.platform", "platform", "the request was throttled");
    }
  }

  private Optional<GroupMachine.Phase> told(GroupMachine machine) {
    long lag = answers == Answers.LATE ? 45 * SECOND : usualLag;
    return machine.phaseAt(sim.world().now() - lag);
  }

  /** Returns the addresses that discovery names. */
  List<HostPort> discover() throws E2dException {
    requireAnswer();
    return all.stream()
        .filter(m ->
            answers != Answers.WITH_NOBODY
                && told(m).filter(GroupMachine.Phase::discovered).isPresent())
        .map(m -> m.machine().address())
        .toList();
  }

  /** Describes the machines of the group, and those with these IDs that are known to be gone. */
  List<CloudMachine> describe(Set<String> ids) throws E2dException {
    requireAnswer();
    return all.stream()
        .flatMap(m -> told(m).flatMap(phase -> describe(m, phase, ids)).stream())
        .toList();
  }

  /** Looks up a machine, whether or not it is listed. */
  Optional<CloudMachine.State> state(String id) throws E2dException {
    requireAnswer();
    return all.stream()
        .filter(m -> m.id().equals(id))
        .findFirst()
        .flatMap(this::told)
        .map(GroupMachine.Phase::state);
  }

  private Optional<CloudMachine> describe(
      GroupMachine machine, GroupMachine.Phase phase, Set<String> ids) {
    boolean stopped = phase.state() == CloudMachine.State.STOPPED;
    if (phase.state() == CloudMachine.State.GONE
        || (stopped && sim.variant().has(Variant.Flaw.CALLS_STOPPED_GONE))) {
      boolean known = sim.world().now() - phase.since() < forgetsAfter;
      return Optional.of(CloudMachine.gone(machine.id()))
          .filter(m -> known && ids.contains(m.id()));
    }
    boolean hidden =
        detached.contains(machine.id()) || sim.variant().has(Variant.Flaw.HIDES_STOPPED);
    return answers == Answers.WITH_NOBODY || (stopped && hidden)
        ? Optional.empty()
        : Optional.of(
            new CloudMachine(
                machine.id(), machine.machine().host().address(), machine.zone(), phase.state()));
  }
}
