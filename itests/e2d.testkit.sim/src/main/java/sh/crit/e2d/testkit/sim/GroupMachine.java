package sh.crit.e2d.testkit.sim;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Readiness;

/** The life of one machine in a group, from its launch to its termination. */
final class GroupMachine {
  private static final long SECOND = 1_000_000_000L;

  /** After this time systemd kills a service that does not stop. */
  private static final long STOP_TIMEOUT = 90 * SECOND;

  /** What the platform knows of a machine from some time on. */
  record Phase(long since, State state, boolean discovered) {}

  private final Simulation sim;
  private final World world;
  private final GroupPlan plan;
  private final Machine machine;
  private final String zone;
  private final NavigableMap<Long, Phase> phases = new TreeMap<>();
  private MachineNotice notice = MachineNotice.NONE;
  private boolean awaitsRelease;
  private boolean ended;
  private boolean keepsVolume;

  GroupMachine(Simulation sim, GroupPlan plan, Machine machine, String zone) {
    this.sim = sim;
    this.world = sim.world();
    this.plan = plan;
    this.machine = machine;
    this.zone = zone;
    this.keepsVolume = plan.keepsVolume();
    if (keepsVolume) {
      machine.setKeepVolumes();
    }
  }

  Machine machine() {
    return machine;
  }

  String id() {
    return "i-" + (machine.node() + 1);
  }

  String zone() {
    return zone;
  }

  MachineNotice notice() {
    return notice;
  }

  boolean is(State state) {
    return phases.lastEntry().getValue().state() == state;
  }

  /** Whether the group counts it towards its capacity. */
  boolean stays() {
    return notice == MachineNotice.NONE && (is(State.STARTING) || is(State.RUNNING));
  }

  /** Returns its phase at a time; empty before its launch. */
  Optional<Phase> phaseAt(long nanos) {
    return Optional.ofNullable(phases.floorEntry(nanos)).map(Map.Entry::getValue);
  }

  private void enter(State state, boolean discovered) {
    world.note(
        "n%d at %s in zone %s is %s, notice %s",
        machine.node() + 1, machine.host().address(), zone, state, notice);
    phases.put(world.now(), new Phase(world.now(), state, discovered));
    if (!discovered) {
      sim.invariants().consent().unname(machine.node());
    }
  }

  private boolean hasHooks() {
    return plan.has(GroupPlan.Support.HOOKS);
  }

  /** Switches it on, for the first time or after a stop. */
  void start() {
    notice = MachineNotice.NONE;
    enter(State.STARTING, true);
    boot();
  }

  /** Switches it on for a warm pool, which the group does not list as running. */
  void warmUp() {
    notice = MachineNotice.RESERVE;
    enter(State.STOPPED, false);
    boot();
  }

  private void boot() {
    world.after(
        world.between(6 * SECOND, 20 * SECOND),
        () -> {
          if (!ended) {
            sim.switchOn(machine);
          }
          if (is(State.STARTING) && !hasHooks()) {
            enter(State.RUNNING, true);
          }
        });
  }

  /** Switches it off, with its disk intact. */
  void stop() {
    sim.switchOff(machine);
    enter(State.STOPPED, false);
  }

  /** Terminates it in order: after its hook if there is one, and with a SIGTERM. */
  void terminate() {
    announce(MachineNotice.TERMINATION);
    enter(State.TERMINATING, plan.namesTerminating());
    awaitsRelease = hasHooks();
    if (!awaitsRelease) {
      shutDown();
    }
  }

  /** Takes it away after a warning of two minutes. */
  void interrupt() {
    announce(MachineNotice.INTERRUPTION);
    enter(State.RUNNING, true);
    world.after(120 * SECOND, this::kill);
  }

  private void announce(MachineNotice next) {
    notice = next;
    if (!keepsVolume) {
      sim.invariants().consent().leave(machine.node());
    }
  }

  private void shutDown() {
    world.after(world.between(0, 5 * SECOND), () -> machine.shutDown(this::kill));
    world.after(STOP_TIMEOUT, this::kill);
  }

  /** Lets its data volume outlive it. */
  void keepVolume() {
    keepsVolume = true;
  }

  /** Ends it without a warning. The platform calls it gone a little later. */
  void kill() {
    if (ended) {
      return;
    }
    ended = true;
    awaitsRelease = false;
    sim.switchOff(machine);
    if (!keepsVolume) {
      machine.wipe(true);
    }
    enter(State.TERMINATING, false);
    world.after(world.between(SECOND, 20 * SECOND), () -> enter(State.GONE, false));
  }

  /** Completes the hook that waits for this readiness; returns whether one still waits. */
  boolean report(Readiness readiness) {
    if (is(State.STARTING) && readiness == Readiness.IN_SERVICE) {
      enter(State.RUNNING, true);
    } else if (awaitsRelease && readiness == Readiness.DISPENSABLE) {
      world.note("n%d completes its termination hook", machine.node() + 1);
      awaitsRelease = false;
      shutDown();
    }
    return awaitsRelease || is(State.STARTING);
  }
}
