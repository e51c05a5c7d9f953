package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;

/** Keeps a failover and a restore of the same standby from running at the same time. */
public record RestoreGuard(StandbyParts parts) {
  /**
   * How long a restore is considered pending. Within this time it has either stopped all etcd
   * members or been cancelled.
   */
  private static final Duration RESTORE = Duration.ofSeconds(90);

  /** Whether a pending restore could still discard writes that this standby would acknowledge. */
  public boolean isRestoring(ClusterRole role) {
    return role.restoring() != 0
        && parts.sightings().see("role", role.restoring()).compareTo(RESTORE) < 0;
  }

  /**
   * Whether the restore of an {@code e2d follow} command, which the cluster's own succession record
   * shows, may still be pending.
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
   * Reserves the cluster for a restore. Throws if a failover has begun since the role was read, and
   * keeps one from beginning until the restore has stopped all etcd members.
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
      // Assume that no failover has begun. The previous primary's store may be gone when the
      // standby switches to another primary.
      return false;
    }
  }

  /**
   * Records when this node first saw the role's restore reservation, which expires relative to that
   * time.
   */
  public void observe(ClusterRole role) {
    isRestoring(role);
  }

  /**
   * Records when this node first saw an {@code e2d follow} command in the cluster's own succession
   * record. The age of the command's restore is measured from that time.
   */
  public void observe(Succession own) {
    isRestoring(own);
  }
}
