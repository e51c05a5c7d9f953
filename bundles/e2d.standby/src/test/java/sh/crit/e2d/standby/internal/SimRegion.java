package sh.crit.e2d.standby.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.standby.internal.follow.FollowedBackups;
import sh.crit.e2d.standby.internal.state.StandbyParts;

/** Three nodes with their cluster, their store, and clients that write to any node. */
final class SimRegion {

  private static final long BUMP = 1_000_000_000;

  final SimRegions world;
  final String name;
  final String follow;
  final SimBucket store;
  final List<SimMachine> machines = new ArrayList<>();

  /** Null before the first start. */
  SimEtcd etcd;

  int leader;
  boolean records = true;

  /** Whether a node keeps its life across a restore, as a command that waits for one needs. */
  boolean commandsOutlastRestores;

  long freeBytes = Long.MAX_VALUE;

  /** Runs while a node verifies a backup for a restore. */
  Runnable verifying = () -> {};

  /** The last revision that its recorder was asked to store at once. */
  long flushed;

  List<String> paused = List.of();

  /** When it was last unable to answer a standby; negative if never. */
  private long troubledMillis = Long.MIN_VALUE;

  private long watchedMillis;
  private boolean wasFilled;

  /** Told of each acknowledged write. */
  Consumer<SimRegion> acknowledges = region -> {};

  SimRegion(SimRegions world, String name, String follow) {
    this.world = world;
    this.name = name;
    this.follow = follow;
    this.store = new SimBucket(world);
    for (int i = 0; i < 3; i++) {
      machines.add(new SimMachine(this));
    }
    world.regions.add(this);
    world.every(this::serveClients);
    world.every(this::record);
    world.every(this::lookAfter);
  }

  String url() {
    return "sim://" + name;
  }

  SimMachine any() {
    return machines.get(world.random.nextInt(machines.size()));
  }

  boolean hasQuorum() {
    int running = 0;
    for (SimMachine machine : machines) {
      running += machine.runs() ? 1 : 0;
    }
    if (running < 2) {
      return false;
    }
    while (!machines.get(leader).runs()) {
      leader = (leader + 1) % machines.size();
    }
    return true;
  }

  boolean takesWrites(SimMachine at) {
    return at.runs()
        && !at.isReadOnly()
        && hasQuorum()
        && etcd.fences.isEmpty()
        && !etcd.full
        && etcd.size() < SimEtcd.QUOTA;
  }

  boolean takesWrites() {
    return machines.stream().anyMatch(this::takesWrites);
  }

  private Duration serveClients() {
    if (takesWrites(any())) {
      String key = name + "/" + etcd.id + "/" + etcd.revision;
      assertDoesNotThrow(() -> etcd.write(key, world.now()));
      etcd.acknowledged.put(key, etcd.revision);
      acknowledges.accept(this);
    }
    return Duration.ofMillis(world.random.nextInt(600));
  }

  private Duration record() {
    if (records && hasQuorum() && !store.cutFrom.contains(this)) {
      store.record(etcd);
    }
    return Duration.ofSeconds(1);
  }

  /** Fills the database with what no compaction frees. */
  void fill() {
    etcd.ballast = SimEtcd.QUOTA;
    wasFilled = true;
  }

  /** Lifts the alarm of a database that has space again, as the nodes do. */
  private Duration lookAfter() {
    if (etcd != null) {
      world.require(
          !etcd.full || etcd.ballast > 0 || wasFilled,
          name + " is full although its primary has room");
      etcd.full &= etcd.size() > SimEtcd.QUOTA * 95 / 100;
      wasFilled = etcd.ballast > 0 || (wasFilled && (etcd.full || etcd.size() > SimEtcd.QUOTA / 2));
      noteTrouble();
    }
    return Duration.ofMillis(500);
  }

  void noteTrouble() {
    boolean well =
        world.millis() - watchedMillis < 2000
            && takesWrites()
            && !store.cutFrom.contains(this)
            && !store.slow
            && !store.stale
            && !machines.get(leader).isStalled();
    watchedMillis = world.millis();
    troubledMillis = well || watchedMillis < 1000 ? troubledMillis : watchedMillis;
  }

  /** Whether it has taken writes and has reached its store for all of this time. */
  boolean wasWellFor(Duration time) {
    noteTrouble();
    return troubledMillis < world.millis() - time.toMillis();
  }

  void found() throws E2dException {
    etcd = new SimEtcd(world.random.nextInt(1, 1 << 20), 1);
    for (SimMachine machine : machines) {
      machine.start(EtcdLaunch.Mode.BOOTSTRAP);
    }
  }

  /** As the engine does when all nodes have agreed on a backup. */
  void restore(String backup, SimMachine by) throws E2dException {
    String source =
        FollowedBackups.source(by.parts())
            .orElseThrow(() -> SimRegions.failure(ErrorCode.NOT_FOUND, "follows no other store"));
    SimBucket.Backup restored = world.at(source).store.backup(FollowedBackups.plain(backup));
    if (!machines.stream().allMatch(SimMachine::isOn)) {
      throw StandbyParts.refused("all members must take part");
    }
    etcd =
        new SimEtcd(
            world.random.nextInt(1, 1 << 20), restored.revision() + BUMP * (1 + world.millis()));
    etcd.keys.putAll(restored.keys());
    etcd.users = restored.users();
    world.log(name + " is restored from " + source + " as " + HexId.format(etcd.id));
    for (SimMachine machine : machines) {
      machine.restored(backup, restored.revision());
    }
  }
}
