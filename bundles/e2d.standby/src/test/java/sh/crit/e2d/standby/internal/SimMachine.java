package sh.crit.e2d.standby.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.standby.internal.state.StandbyMemory;
import sh.crit.e2d.standby.internal.state.StandbyParts;

/** A node: the real {@link Standby}, with its disk, and an etcd that ends with it. */
final class SimMachine {

  /** How far its wall clock is ahead. */
  Duration skew = Duration.ZERO;

  /** Whether its etcd serves while nobody looks at the stores. */
  boolean detached;

  private final SimRegion region;
  private final SimRegions world;
  private final List<SimRegions.Actor> loops;
  private String disk = "";
  private SimLife life;
  private Standby standby;
  private boolean on = true;
  private boolean running;
  private boolean readOnly;
  private boolean woken;
  private boolean planning;

  SimMachine(SimRegion region) {
    this.region = region;
    this.world = region.world;
    boot();
    loops = List.of(world.every(this::keepRole), world.every(this::watchStore));
  }

  private void boot() {
    life = new SimLife(region, this);
    standby = new Standby(life.parts());
  }

  private Duration keepRole() {
    if (!on || region.etcd == null) {
      return Duration.ofSeconds(1);
    }
    if (!running) {
      try {
        start(EtcdLaunch.Mode.RESTART);
      } catch (E2dException e) {
        return Duration.ofSeconds(1);
      }
    }
    boolean was = standby.isStandby();
    Duration pause = standby.keepRole(true);
    if (standby.isStandby() != was) {
      wake();
    }
    return pause;
  }

  private Duration watchStore() {
    boolean was = woken;
    woken = false;
    return on && !detached ? standby.watchStore(was) : Duration.ofSeconds(1);
  }

  void wake() {
    woken = true;
    loops.forEach(SimRegions.Actor::wake);
  }

  void start(EtcdLaunch.Mode mode) throws E2dException {
    SimLife begun = life;
    boolean decided = standby.isReadOnlyAtStart(mode, List.of(""), false);
    if (isAlive(begun) && !running) {
      readOnly = decided;
      running = true;
    }
  }

  void restart() throws E2dException {
    readOnly = standby.isReadOnlyAtStart(EtcdLaunch.Mode.RESTART, List.of(), true);
  }

  /** A new life, because calls that were under way have ended with the old etcd. */
  void restored(String backup, long revision) throws E2dException {
    if (!region.commandsOutlastRestores) {
      boot();
    }
    standby.restoring(backup, Path.of(Long.toString(revision)), Optional.of(world.now()));
    restart();
    running = true;
    wake();
  }

  void power(boolean next) {
    if (next != on) {
      on = next;
      running = false;
      boot();
      wake();
    }
  }

  PreparedOperation planFailover(boolean force) throws E2dException {
    planning = true;
    try {
      return standby.failover(force);
    } finally {
      planning = false;
    }
  }

  boolean plansAs(SimMutant mutant) {
    return planning && world.mutant == mutant;
  }

  /** Whether its loop for stores is stalled, because it waits for all that runs now. */
  boolean isStalled() {
    return loops.get(1).isBusySince(world.millis() - 1000);
  }

  boolean isAlive(SimLife asking) {
    return on && asking.equals(life);
  }

  boolean isOn() {
    return on;
  }

  boolean runs() {
    return running;
  }

  boolean isReadOnly() {
    return running && readOnly;
  }

  Standby standby() {
    return standby;
  }

  StandbyParts parts() {
    return life.parts();
  }

  StandbyMemory.Disk disk(SimLife of) {
    return new StandbyMemory.Disk() {
      @Override
      public String read() {
        return disk;
      }

      @Override
      public void write(String text) {
        disk = isAlive(of) ? text : disk;
      }
    };
  }
}
