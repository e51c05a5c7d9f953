package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;

/** Keeps a failover and a restore of the same standby from running at the same time. */
public record RestoreGuard(StandbyParts parts) {
  /** Within this time a restore has either stopped all etcd members or been withdrawn. */
  private static final Duration RESTORE = Duration.ofSeconds(90);

  /** Whether a pending restore could still discard writes that this standby would acknowledge. */
  public boolean isRestoring(ClusterRole role) {
    return role.restoring() != 0
        && parts.sightings().see("role", role.restoring()).compareTo(RESTORE) < 0;
  }

  /**
   * Whether a restore may still be pending for a cluster whose own record shows a follow command.
   */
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
   * Ensures that no failover has begun since the role was read, and that none begins until a
   * restore has stopped all etcd members.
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

  /**
   * Records the restore in the role. A standby with a full database cannot write the role, but
   * needs no reservation, because it cannot take over either.
   */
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

  /**
   * Records that this node has seen the role, because the age of a restore counts from when the
   * node first saw it.
   */
  public void observe(ClusterRole role) {
    isRestoring(role);
  }

  /**
   * Records that this node has seen a follow command in the cluster's own record, so that its age
   * counts from then.
   */
  public void observe(Succession own) {
    isRestoring(own);
  }
}
