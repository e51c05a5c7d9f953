package sh.crit.e2d.standby.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.internal.snapshot.Replication.History;
import sh.crit.e2d.internal.snapshot.Replication.Note;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Heartbeat;
import sh.crit.e2d.standby.internal.state.StandbyMemory;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbyStore;

/** What the code sees of its node and of stores from one start to the next end. */
final class SimLife implements StandbyNode, Replication {

  private final SimRegion region;
  private final SimRegions world;
  private final SimMachine machine;
  private final StandbyParts parts;
  private long skipped;

  SimLife(SimRegion region, SimMachine machine) {
    this.region = region;
    this.world = region.world;
    this.machine = machine;
    StandbyStore.Timer patient =
        new StandbyStore.Timer() {
          @Override
          public <T> T within(Duration limit, String url, StandbyStore.Call<T> call)
              throws E2dException {
            return call.run();
          }
        };
    parts =
        StandbyParts.of(
            this,
            new SimCalls(region, machine, this),
            new StandbyStore(() -> Optional.of(this), patient, this::now, Duration.ZERO),
            new StandbyMemory(machine.disk(this)));
  }

  StandbyParts parts() {
    return parts;
  }

  void requireAlive() throws E2dException {
    if (!machine.isAlive(this)) {
      throw SimRegions.failure(ErrorCode.CANCELLED, "the node has ended");
    }
  }

  private SimBucket store(String url) throws E2dException {
    SimBucket store = world.at(url).store;
    store.reach(region);
    requireAlive();
    return store;
  }

  @Override
  public Optional<Note> read(String url, String name) throws E2dException {
    Optional<Note> note = store(url).read(name);
    var _ = store(url);
    boolean compares = world.mutant == SimMutant.COMPARES_CLOCKS && name.startsWith("heartbeat");
    return compares ? note.filter(this::isFresh) : note;
  }

  private boolean isFresh(Note heartbeat) {
    long millis =
        sh.crit.e2d.common.json.Gsons.COMPACT.fromJson(heartbeat.text(), Heartbeat.class).millis();
    return Math.abs(now().toEpochMilli() - millis) < 10_000;
  }

  @Override
  public void write(String url, String name, String text, Condition condition) throws E2dException {
    store(url).write(name, text, condition);
  }

  @Override
  public History history(String url, String backup) throws E2dException {
    return store(url).backup(backup).history();
  }

  @Override
  public long term(String url, String backup) throws E2dException {
    return store(url).backup(backup).term();
  }

  @Override
  public long ownUsers() {
    return region.etcd.users;
  }

  @Override
  public Users users(String url) throws E2dException {
    SimBucket store = store(url);
    return new Users(store.newest().map(SimBucket.Backup::users).orElse(0L), store.users);
  }

  @Override
  public Tail tail(String url, History history) {
    return new Tail() {
      @Override
      public Optional<Changes> after(long revision, boolean search) throws E2dException {
        return store(url).after(history, revision);
      }

      @Override
      public long users() throws E2dException {
        return store(url).users;
      }

      @Override
      public void requireComplete() throws E2dException {
        if (world.at(url).store.late) {
          throw SimRegions.failure(ErrorCode.COMPACTED, "only a newer backup goes on");
        }
      }
    };
  }

  @Override
  public Duration deltaInterval() {
    return Duration.ofSeconds(1);
  }

  @Override
  public void flush(long revision) {
    // The model's recorder keeps its pace, which is the harder case.
    region.flushed = revision;
  }

  @Override
  public Backups backups(String url) {
    return new Backups() {
      @Override
      public Optional<Offer> newest() throws E2dException {
        return store(url)
            .newest()
            .map(b ->
                new Offer(b.id(), b.revision(), now(), true, b.history().clusterId(), 0, 0, 0));
      }

      @Override
      public Fetched fetch(String id, Path to) {
        throw new AssertionError("the region restores");
      }

      @Override
      public void probe(String id, Path to) throws E2dException {
        var _ = store(url).backup(id);
      }

      @Override
      public void reject(String id, String reason) {
        throw new AssertionError("no backup is damaged");
      }

      @Override
      public Optional<Offer> newest(RestoreMeter progress) throws E2dException {
        return newest();
      }

      @Override
      public long progress() {
        return 0;
      }

      @Override
      public Optional<String> withheld() {
        return Optional.empty();
      }

      @Override
      public Optional<BackupState.Choice> choice() {
        return Optional.empty();
      }

      @Override
      public void release(String id) {}

      @Override
      public Fetched fetch(String id, Path to, RestoreMeter progress) throws E2dException {
        return fetch(id, to);
      }

      @Override
      public Fetched fetchWithFirstTtls(String id, Path to, RestoreMeter progress)
          throws E2dException {
        return fetch(id, to, progress);
      }

      @Override
      public Optional<Basis> basis(String id, Instant now, boolean rewinds) throws E2dException {
        return Optional.empty();
      }

      @Override
      public boolean hasPreviousUsers(String id) throws E2dException {
        return false;
      }

      @Override
      public LastSessions lastSessions(long clusterId) throws E2dException {
        return LastSessions.NONE;
      }

      @Override
      public long highestRevision() throws E2dException {
        return 0;
      }

      @Override
      public void noteRevision(long revision) throws E2dException {}

      @Override
      public Optional<LastEtcd> lastEtcd(String id) throws E2dException {
        return Optional.empty();
      }

      @Override
      public long bytes(String id) throws E2dException {
        return 0;
      }
    };
  }

  @Override
  public String clientUrl() {
    return "";
  }

  @Override
  public String ownStore() {
    return region.url();
  }

  @Override
  public String follow() {
    return region.follow;
  }

  @Override
  public boolean runs() {
    return machine.isAlive(this) && machine.runs();
  }

  @Override
  public boolean leads() {
    return region.hasQuorum() && region.machines.get(region.leader).equals(machine);
  }

  @Override
  public boolean isReadOnly() {
    return machine.isReadOnly();
  }

  @Override
  public MemberStatus status() throws E2dException {
    requireAlive();
    if (!machine.runs()) {
      throw SimRegions.failure(ErrorCode.UNREACHABLE, "etcd does not run");
    }
    return region.etcd.status(!machine.plansAs(SimMutant.OVERLOOKS_A_FULL_DATABASE));
  }

  @Override
  public boolean restart() throws E2dException {
    requireAlive();
    machine.restart();
    return true;
  }

  @Override
  public List<String> inactive() {
    return region.paused;
  }

  /** One message in five is lost. */
  @Override
  public void wake() {
    region.machines.stream()
        .filter(each -> each.equals(machine) || world.random.nextInt(5) > 0)
        .forEach(SimMachine::wake);
  }

  @Override
  public PreparedOperation restore(String backup, PreparedOperation.Action last)
      throws E2dException {
    if (!region.machines.stream().allMatch(SimMachine::runs)) {
      throw StandbyParts.refused("all members must take part");
    }
    SimEtcd replaced = region.etcd;
    boolean wasStandby = replaced.role().filter(ClusterRole::isStandby).isPresent();
    return PreparedOperation.of(
        backup,
        List.of(),
        () -> {
          // Verifying the backup takes its time.
          pause(world.random.nextInt(10_000));
          region.verifying.run();
          var _ = last.run();
          requireAlive();
          world.require(replaced.equals(region.etcd), "another cluster is replaced than planned");
          world.require(
              !(wasStandby && region.takesWrites()), "a cluster that took over is replaced");
          region.restore(backup, machine);
          return List.of();
        });
  }

  @Override
  public Path home() {
    return world.dir;
  }

  @Override
  public long freeBytes() {
    return region.freeBytes;
  }

  @Override
  public long newId() {
    return world.random.nextInt(1, 1 << 20);
  }

  @Override
  public long nanos() {
    return TimeUnit.MILLISECONDS.toNanos(world.millis() + skipped);
  }

  @Override
  public Instant now() {
    return world.now().plus(machine.skew);
  }

  @Override
  public void pause(long millis) throws E2dException {
    if (machine.plansAs(SimMutant.DOES_NOT_WAIT)) {
      skipped += millis;
    } else {
      world.pass(millis);
    }
    requireAlive();
  }
}
