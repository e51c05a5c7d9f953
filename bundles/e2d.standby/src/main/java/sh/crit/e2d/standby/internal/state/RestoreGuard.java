package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;

/** Keeps a failover and a restore of the same standby from running at the same time. */
public record RestoreGuard(StandbyParts parts) {
  /** By then a restore has stopped all etcds, or was withdrawn. */
  private static final Duration RESTORE = Duration.ofSeconds(90);

  /** Whether a restore may still replace what this standby would acknowledge. */
  public boolean isRestoring(ClusterRole role) {
    return role.restoring() != 0
        && parts.sightings().see("role", role.restoring()).compareTo(RESTORE) < 0;
  }

  /** The same for a cluster whose own record says that it was ordered to follow. */
  public boolean isRestoring(Succession own) {
    return own.stage() == Succession.Stage.FOLLOWING
        && parts.sightings().see("record", own.serial()).compareTo(RESTORE) < 0;
  }

  public void requireNoRestore(ClusterRole role) throws E2dException {
    if (isRestoring(role)) {
      throw StandbyParts.refused(
          "this standby is reinitializing from a newer backup; try again shortly");
    }
  }

  /**
   * Makes sure that no failover has begun since the role was read, or begins before a restore has
   * stopped all etcds.
   */
  public List<String> reserve(State read) throws E2dException {
    State now = parts.state();
    Optional<ClusterRole> standby = ClusterRole.of(now).filter(ClusterRole::isStandby);
    if (now.clusterId() != read.clusterId()
        || now.roleRevision() != read.roleRevision()
        || (standby.isPresent()
            && (!writeReservation(now, standby.get()) || isClaiming(now, standby.get())))) {
      throw StandbyParts.refused("the cluster's role has changed meanwhile");
    }
    return List.of();
  }

  /** A full standby cannot write that down, and need not: it cannot take over either. */
  private boolean writeReservation(State state, ClusterRole role) throws E2dException {
    try {
      return parts.set(state, role.restoringAt(parts.node().now()));
    } catch (E2dException e) {
      if (e.code() != ErrorCode.STORAGE_UNUSABLE) {
        throw e;
      }
      return true;
    }
  }

  private boolean isClaiming(State state, ClusterRole role) throws E2dException {
    try {
      return parts.store().read(role.source()).record().isBy(state.clusterId());
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      // The previous primary's store may be gone when the standby follows another one.
      return false;
    }
  }

  /** Notes the role, because the time of a restore counts from this node's first sight of it. */
  public void observe(ClusterRole role) {
    isRestoring(role);
  }

  /** The same for the order to follow in a cluster's own record. */
  public void observe(Succession own) {
    isRestoring(own);
  }
}
