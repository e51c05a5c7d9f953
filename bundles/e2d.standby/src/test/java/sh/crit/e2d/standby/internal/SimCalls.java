package sh.crit.e2d.standby.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.Position;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.etcd.restore.LastSessions;

/** A node's calls of the model of its cluster. */
record SimCalls(SimRegion region, SimMachine machine, SimLife life) implements EtcdStandby {

  private SimEtcd etcd() throws E2dException {
    region.world.call(false);
    life.requireAlive();
    if (!machine.runs() || !region.hasQuorum()) {
      throw SimRegions.failure(ErrorCode.NO_QUORUM, "no quorum");
    }
    return region.etcd;
  }

  @Override
  public State read(List<String> endpoints) throws E2dException {
    return etcd().state(life.leads());
  }

  @Override
  public State readLocally(String endpoint) {
    return region.etcd.state(false);
  }

  @Override
  public boolean setRole(String endpoint, State read, String role, Optional<Position> position)
      throws E2dException {
    SimEtcd etcd = etcd();
    if (etcd.roleRevision != read.roleRevision()) {
      return false;
    }
    etcd.write(PREFIX, life.now());
    etcd.role = role;
    etcd.roleRevision = etcd.revision;
    etcd.position = position.orElse(etcd.position);
    region.world.log(region.name + " has the role " + role);
    return true;
  }

  @Override
  public void fence(String endpoint, long id) throws E2dException {
    if (etcd().fences.add(id)) {
      region.etcd.fenced++;
      region.world.log(region.name + " is fenced by " + id);
    }
  }

  @Override
  public void lift(String endpoint, long id) throws E2dException {
    if (etcd().fences.remove(id)) {
      region.world.log(region.name + " lifts " + id);
    }
  }

  @Override
  public void compact(String endpoint, long revision, boolean wait) throws E2dException {
    if (region.world.mutant != SimMutant.KEEPS_ITS_HISTORY) {
      etcd().compact(revision);
    }
  }

  @Override
  public Mirror mirror(String endpoint) {
    return new Mirror() {
      @Override
      public void apply(State read, List<Revision> revisions, Map<Long, Long> ttls)
          throws E2dException {
        for (Revision revision : revisions) {
          if (region.etcd.applyMillis > 0 && revision.number() > region.etcd.position.revision()) {
            life.pause(region.etcd.applyMillis);
          }
          SimEtcd etcd = etcd();
          if (etcd.roleRevision == read.roleRevision()
              && etcd.position.revision() == revision.number() - 1) {
            etcd.apply(revision, life.now());
          }
        }
      }

      @Override
      public Optional<LocalChange> localChange(State read) {
        return Optional.empty();
      }

      @Override
      public void dropUnusedLeases(State read) {}

      @Override
      public boolean hasBegunNext() throws E2dException {
        return false;
      }
    };
  }

  @Override
  public Leases leases(String endpoint) {
    return new Leases() {
      @Override
      public void keep() {}

      @Override
      public void close() {}
    };
  }

  @Override
  public void expireLeases(String endpoint, State read, Duration age) throws E2dException {
    var _ = etcd();
  }

  @Override
  public boolean changedAfter(String endpoint, long revision, Consumer<Change> each)
      throws E2dException {
    etcd().keys.entrySet().stream()
        .filter(key -> key.getValue() > revision)
        .forEach(key -> each.accept(SimEtcd.put(key.getKey())));
    return true;
  }

  @Override
  public long revision(Path database) {
    return Long.parseLong(database.toString());
  }

  @Override
  public void releaseLocks(String endpoint, State read, LastSessions sessions)
      throws E2dException {}
}
