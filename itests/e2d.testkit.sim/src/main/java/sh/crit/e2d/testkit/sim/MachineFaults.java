package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The faults of one machine. */
final class MachineFaults {
  private static final long SECOND = 1_000_000_000L;
  private static final long DAY = 86_400 * SECOND;

  private final Simulation sim;
  private final World world;
  private final Operator operator;
  private int moves;

  MachineFaults(Simulation sim, Operator operator) {
    this.sim = sim;
    this.operator = operator;
    this.world = sim.world();
  }

  void crash(Machine machine, SeededRandom random) {
    machine.crashAppliance();
    repair(random, 20 * SECOND, machine::startAppliance);
  }

  void powerOff(Machine machine, SeededRandom random) {
    machine.powerOff();
    repair(random, 40 * SECOND, machine::startAppliance);
  }

  /** Longer than a member may be absent before its removal. */
  void outage(Machine machine, SeededRandom random) {
    machine.powerOff();
    world.after(random.between(40 * SECOND, 150 * SECOND), machine::startAppliance);
  }

  void powerCycle(SeededRandom random) {
    for (Machine machine : sim.machines()) {
      if (random.chance(0.8)) {
        machine.powerOff();
        repair(random, 30 * SECOND, machine::startAppliance);
      }
    }
  }

  void lose(Machine machine, SeededRandom random) {
    Plan.Wipes wipes = sim.plan().wipes();
    boolean may =
        wipes == Plan.Wipes.ANY
            || (wipes == Plan.Wipes.MINORITY && sim.invariants().surviveWithout(machine.host()));
    if (may) {
      machine.powerOff();
      if (random.chance(0.2)) {
        machine.corrupt();
      } else {
        machine.wipe(random.chance(0.5));
      }
      repair(random, 20 * SECOND, machine::startAppliance);
    }
  }

  /** The data directory is deleted, but not the directories beside it. */
  void loseAll(SeededRandom random) {
    if (sim.plan().wipes() != Plan.Wipes.ANY) {
      return;
    }
    for (Machine machine : sim.machines()) {
      machine.powerOff();
      machine.wipe(random.chance(0.5));
      repair(random, 20 * SECOND, machine::startAppliance);
    }
  }

  /** The machine comes back with an address that nobody had before. */
  void move(Machine machine, SeededRandom random) {
    if (mustStay()) {
      return;
    }
    machine.powerOff();
    machine.moveTo(unused());
    repair(random, 20 * SECOND, machine::startAppliance);
  }

  /**
   * Initial members, and orders to restore a running cluster, name the nodes by their addresses.
   */
  private boolean mustStay() {
    return operator.restores()
        || sim.invariants().clusters().values().stream().noneMatch(ClusterHistory::led);
  }

  private String unused() {
    int next = ++moves;
    return "10.0." + (1 + next / 200) + "." + (1 + next % 200);
  }

  /** All machines come back, some or all of them with new addresses or with those of others. */
  void shuffle(SeededRandom random) {
    if (mustStay()) {
      return;
    }
    List<Machine> machines = new ArrayList<>(sim.machines());
    machines.forEach(Machine::powerOff);
    machines.removeIf(m -> random.chance(0.3));
    List<String> addresses = new ArrayList<>();
    for (Machine machine : machines) {
      addresses.add(random.chance(0.5) ? unused() : machine.host().address());
    }
    for (int i = addresses.size() - 1; i > 0; i--) {
      Collections.swap(addresses, i, random.below(i + 1));
    }
    for (int i = 0; i < machines.size(); i++) {
      machines.get(i).moveTo(addresses.get(i));
    }
    sim.machines().forEach(m -> repair(random, 20 * SECOND, m::startAppliance));
  }

  /** The copy has the member's data, but an address of its own. */
  void copy(Machine machine) {
    if (machine.hasWorkedFor(10 * SECOND)) {
      sim.machines().stream()
          .filter(m -> m.applianceRuns() && m.host().disk().data().isEmpty())
          .findFirst()
          .ifPresent(spare -> {
            spare.powerOff();
            spare.copy(machine);
            spare.startAppliance();
          });
    }
  }

  /**
   * One machine or all of them restart, and their appliances come before their data disks. Or the
   * disk goes away for a while under an appliance that keeps running.
   */
  void mountLate(Machine machine, SeededRandom random) {
    for (Machine each : random.chance(0.5) ? List.of(machine) : sim.machines()) {
      if (random.chance(0.7)) {
        each.powerOff();
      } else {
        each.killEtcd();
      }
      each.unmount();
      repair(random, 10 * SECOND, each::startAppliance);
      repair(random, 90 * SECOND, each::mount);
    }
  }

  void slowDisk(Machine machine, SeededRandom random) {
    long slowest = random.between(SECOND, 8 * SECOND);
    machine.diskContent().slow(slowest);
    repair(random, 30 * SECOND, () -> machine.diskContent().slow(0));
  }

  /** All writes fail; a running etcd eventually ends because of that. */
  void fillDisk(Machine machine, SeededRandom random) {
    machine.diskContent().fill(true);
    machine.host().disk().fill(true);
    if (random.chance(0.5)) {
      machine.killEtcd();
    }
    repair(
        random,
        30 * SECOND,
        () -> {
          machine.diskContent().fill(false);
          machine.host().disk().fill(false);
        });
  }

  /**
   * The disk returns wrong data once: to etcd, which ends, or also to the appliance. If it did so
   * again before etcd has worked for some time, nobody could tell that from lost data.
   */
  void misread(Machine machine, SeededRandom random) {
    if (!machine.hasWorkedFor(10 * SECOND)) {
      return;
    }
    machine.killEtcd();
    machine.host().disk().misread(true);
    machine.diskContent().misread(random.chance(0.5));
  }

  /** The wall clock is set, by seconds or by years, forward or back. */
  void jump(Machine machine, SeededRandom random) {
    long most = random.chance(0.5) ? 100 * SECOND : 20_000 * DAY;
    machine.diskContent().jump(random.between(-most, most));
  }

  void failDiscovery(SeededRandom random) {
    sim.failDiscovery(true);
    repair(random, 20 * SECOND, () -> sim.failDiscovery(false));
  }

  void failStore(SeededRandom random) {
    int node = random.below(sim.machines().size());
    sim.store().fail(node, true);
    repair(random, 40 * SECOND, () -> sim.store().fail(node, false));
  }

  /** Usually short, sometimes long. */
  private void repair(SeededRandom random, long latest, Runnable how) {
    world.after(random.between(SECOND / 5, random.chance(0.5) ? latest / 8 : latest), how);
  }
}
