package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/**
 * Writes, leases, backups on any node, changes of the leader, restarts, nodes that cannot write and
 * losses in random orders: whatever was said to be stored comes back, exactly as it was, and no
 * more is missing than the manual allows.
 */
@Tag("long")
@ExtendWith(Quiet.class)
class AnyOrderTest {
  private static final int SEEDS = Integer.getInteger("e2d.faults.seeds", 15);
  private static final int STEPS = 60;
  private static final int NODES = 3;

  /** Three intervals, and the looks at the store before and after them. */
  private static final Duration LATEST = Duration.ofMinutes(28);

  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private Random random;
  private final List<Machine> machines = new ArrayList<>();
  private int leader;
  private Recorder recorder;
  private final List<String> done = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everythingThatWasReportedAsStoredIsRestored(boolean oneStore) throws Exception {
    for (int seed = 0; seed < SEEDS; seed++) {
      begin(seed, oneStore);
      for (int i = 0; i < STEPS; i++) {
        step();
        takeTurns();
        readStatus();
        best();
      }
      loss();
    }
  }

  private void begin(int seed, boolean oneStore) {
    world = new World(dir, EveryStepTest.forms().get(0));
    random = new Random(seed);
    done.clear();
    done.add("seed " + seed);
    machines.clear();
    for (int i = 0; i < NODES; i++) {
      int number = i;
      MemoryStore.Contents store =
          oneStore ? world.store : new MemoryStore.Contents("mem://n" + i + "/", world.timing);
      machines.add(new Machine(world, store, () -> leader == number));
    }
    leader = 0;
    recorder = machines.get(leader).recorder();
  }

  private void step() throws Exception {
    int node = random.nextInt(NODES);
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3 -> write();
      case 4, 5 -> lock();
      case 6, 7, 8 -> backUp(node);
      case 9, 10, 11, 12, 13, 14 -> record();
      case 15 -> {
        lead(node);
        done.add("leader " + node);
      }
      case 16 -> {
        machines.get(node).restart();
        done.add("restart of " + node);
      }
      case 17 -> pass(Duration.ofSeconds(random.nextInt(2400)));
      case 18 -> breakOrHeal(node);
      default -> {
        if (random.nextBoolean()) {
          loss();
        }
      }
    }
  }

  private void write() {
    world.change();
    done.add("write to " + world.etcd.revision);
  }

  /** The lock is taken with a new lease, or its lease runs out. */
  private void lock() {
    boolean held = world.etcd.at(world.etcd.revision).keys().containsKey("lock");
    world.etcd.set("lock", held && random.nextBoolean() ? null : "held", world.etcd.revision);
    done.add("lock at " + world.etcd.revision);
  }

  private void lead(int node) {
    leader = node;
    world.etcd.term++;
    recorder.end();
    recorder = machines.get(leader).recorder();
  }

  private void backUp(int node) {
    Machine machine = machines.get(node);
    done.add("backup by " + node);
    try {
      assertEquals(world.etcd.revision, machine.node().service().make(false, l -> {}).revision());
      world.told = world.etcd.revision;
    } catch (E2dException e) {
      assertTrue(machine.isBroken(), () -> done + ", " + e);
    }
  }

  /** Changes are stored within an interval, or the node says why not. Clients may write on. */
  private void record() {
    long revision = world.etcd.revision;
    world.etcd.meanwhile = random.nextBoolean() ? this::write : () -> {};
    world.problems.clear();
    recorder.turn(true);
    done.add("record to " + world.told);
    assertTrue(
        world.told >= revision || world.problems.stream().anyMatch(p -> !p.isEmpty()),
        done::toString);
  }

  /** One node that can write is enough for a backup. */
  private void pass(Duration time) {
    done.add("pass " + time);
    world.timing.pass(time);
    readStatus();
    if (time.compareTo(LATEST) > 0 && !machines.stream().allMatch(Machine::isBroken)) {
      assertEquals(world.etcd.revision, world.told, done::toString);
    }
  }

  private void breakOrHeal(int node) {
    Machine machine = machines.get(node);
    if (machine.isBroken()) {
      machine.heal();
      done.add("healed " + node);
    } else {
      Fault fault = random.nextBoolean() ? Fault.FULL : Fault.FAILS_FOR_GOOD;
      machine.breakWith(fault);
      done.add(fault + " on " + node);
    }
  }

  /** As core does, each node tells its store on which machine the cluster serves. */
  private void takeTurns() {
    for (int i = 0; i < NODES; i++) {
      String name = "n" + i;
      ClusterInstance instance =
          ClusterInstance.of(world.etcd.clusterId, world.etcd.term, name)
              .on(Map.of("n0", "", "n1", "", "n2", ""));
      Map<String, String> present = new HashMap<>(instance.machines());
      present.replaceAll((address, id) -> instance.cluster());
      Participant.Place place =
          new Participant.Place(
              name,
              "",
              present,
              Set.of(),
              Duration.ofMinutes(5),
              "boot",
              instance.machines(),
              Set.of(),
              Set.of());
      try {
        machines
            .get(i)
            .node()
            .ownership()
            .turn(
                new Participant(
                    instance,
                    Participant.Role.SERVING,
                    Participant.Intent.CLAIM,
                    place,
                    Participant.Past.NONE));
      } catch (E2dException e) {
        assertTrue(machines.get(i).isBroken(), () -> done + ", " + e);
      }
    }
  }

  private void readStatus() {
    for (Machine machine : machines) {
      BackupView newest = machine.node().service().state().newest();
      world.told = Math.max(world.told, newest == null ? 0 : newest.revision());
    }
  }

  private record Choice(Machine sender, BackupState.Offer offer) {}

  /** Returns the best that any node offers, which must have all that was said to be stored. */
  private Optional<Choice> best() throws E2dException {
    Optional<Choice> best = Optional.empty();
    for (Machine machine : machines) {
      Optional<BackupState.Offer> offer = machine.offers().newest().map(AnyOrderTest::announced);
      if (offer.isPresent() && (best.isEmpty() || offer.get().isBetterThan(best.get().offer()))) {
        best = Optional.of(new Choice(machine, offer.get()));
      }
    }
    Optional<BackupState.Offer> chosen = best.map(Choice::offer);
    long revision = chosen.map(BackupState.Offer::revision).orElse(0L);
    assertTrue(revision >= world.told, () -> done + ", " + chosen);
    return best;
  }

  /** All data directories are lost, and the cluster goes on from a backup. */
  private void loss() throws Exception {
    Optional<Choice> best = best();
    if (best.isPresent()) {
      done.add("loss, restored from " + best.get().offer().id());
      machines.forEach(Machine::restart);
      restore(best.get().sender(), best.get().offer());
    }
  }

  private void restore(Machine sender, BackupState.Offer offer) throws Exception {
    Path file = dir.resolve("fetched");
    Instant asOf = sender.offers().fetch(offer.id(), file).asOf().orElseThrow();
    ModelEtcd.State state = ModelEtcd.decode(file);
    Files.delete(file);
    assertEquals(world.etcd.at(offer.revision()), state, done::toString);
    Instant left = world.etcd.left(offer.revision()).orElse(world.timing.instant());
    assertFalse(asOf.isAfter(left), () -> "leases would live too long: " + done);
    world.timing.pass(Duration.ofSeconds(10));
    world.etcd.restored(state);
    world.etcd.keys.put(
        "/_e2d/snapshot",
        "{\"backup\":\"%s\",\"cluster\":\"%x\",\"time\":\"%s\"}"
            .formatted(offer.id(), offer.clusterId(), world.timing.instant()));
    lead(random.nextInt(NODES));
  }

  private static BackupState.Offer announced(Backups.Offer offer) {
    return new BackupState.Offer(
        offer.id(),
        offer.revision(),
        offer.clusterId(),
        offer.term(),
        offer.index(),
        offer.time().toEpochMilli(),
        offer.verified(),
        0);
  }
}
