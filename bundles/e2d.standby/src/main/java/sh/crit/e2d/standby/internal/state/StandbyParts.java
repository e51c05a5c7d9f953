package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.etcd.EtcdStandby;
import sh.crit.e2d.spi.etcd.EtcdStandby.State;

/** What all parts for standbys work with. */
public record StandbyParts(
    StandbyNode node,
    EtcdStandby etcd,
    StandbyStore store,
    StandbyMemory memory,
    Sightings sightings) {

  /** By then a restore has stopped all etcds, or was withdrawn. */
  private static final Duration RESTORE = Duration.ofSeconds(90);

  public StandbyParts(
      StandbyNode node, EtcdStandby etcd, StandbyStore store, StandbyMemory memory) {
    this(node, etcd, store, memory, new Sightings(node));
  }

  /** With another limit for calls of stores. */
  public StandbyParts within(Duration limit) {
    return new StandbyParts(node, etcd, store.within(limit), memory, sightings);
  }

  /** Whether a restore may still replace what this standby would acknowledge. */
  public boolean isRestoring(ClusterRole role) {
    return role.restoring() != 0 && sightings.see("role", role.restoring()).compareTo(RESTORE) < 0;
  }

  /** The same for a cluster whose own record says that it was ordered to follow. */
  public boolean isRestoring(Succession own) {
    return own.stage() == Succession.Stage.FOLLOWING
        && sightings.see("record", own.serial()).compareTo(RESTORE) < 0;
  }

  public void requireNoRestore(ClusterRole role) throws E2dException {
    if (isRestoring(role)) {
      throw refused("this standby is starting over with a newer backup; try again shortly");
    }
  }

  /** The state of the cluster, from this node's member. */
  public State state() throws E2dException {
    return etcd.read(List.of(node.clientUrl()));
  }

  /** Replaces the role; false if it has changed since it was read. */
  public boolean set(State read, ClusterRole role) throws E2dException {
    return etcd.setRole(node.clientUrl(), read, role.text(), Optional.empty());
  }

  /**
   * Makes sure that no takeover has begun since the role was read, or begins before a restore has
   * stopped all etcds.
   */
  public List<String> reserveForRestore(State read) throws E2dException {
    State now = state();
    Optional<ClusterRole> standby = ClusterRole.of(now).filter(ClusterRole::isStandby);
    if (now.clusterId() != read.clusterId()
        || now.roleRevision() != read.roleRevision()
        || (standby.isPresent()
            && (!reserve(now, standby.get()) || isClaiming(now, standby.get())))) {
      throw refused("the cluster's role has changed meanwhile");
    }
    return List.of();
  }

  /** A full standby cannot write that down, and need not: it cannot take over either. */
  private boolean reserve(State state, ClusterRole role) throws E2dException {
    try {
      return set(state, role.restoringAt(node.now()));
    } catch (E2dException e) {
      if (e.code() != ErrorCode.STORAGE_UNUSABLE) {
        throw e;
      }
      return true;
    }
  }

  private boolean isClaiming(State state, ClusterRole role) throws E2dException {
    try {
      return store.read(role.source()).record().isBy(state.clusterId());
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      // The former primary's store may be gone when the standby follows another one.
      return false;
    }
  }

  /** Whether this much time has passed since a reading of the monotonic clock. */
  public boolean isOver(long sinceNanos, Duration time) {
    return node.nanos() - sinceNanos >= time.toNanos();
  }

  /** A reading of the monotonic clock after which every waiting time is over. */
  public long longAgo() {
    return node.nanos() - Duration.ofDays(365).toNanos();
  }

  public static E2dException refused(String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED, "standby", "", why + "; nothing was changed");
  }
}
