package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;

/**
 * The dependencies of the standby code: the node, its etcd, the backup stores and the node's saved
 * state.
 */
public record StandbyParts(
    StandbyNode node,
    EtcdStandby etcd,
    StandbyStore store,
    StandbyMemory memory,
    Sightings sightings) {
  public static StandbyParts of(
      StandbyNode node, EtcdStandby etcd, StandbyStore store, StandbyMemory memory) {
    return new StandbyParts(node, etcd, store, memory, new Sightings(node));
  }

  /** Returns a copy with another timeout for store calls. */
  public StandbyParts within(Duration limit) {
    return new StandbyParts(node, etcd, store.within(limit), memory, sightings);
  }

  public RestoreGuard restores() {
    return new RestoreGuard(this);
  }

  /** The state of the cluster, from this node's member. */
  public State state() throws E2dException {
    return etcd.read(List.of(node.clientUrl()));
  }

  /** Replaces the cluster's role. Returns false if the role has changed since {@code read}. */
  public boolean set(State read, ClusterRole role) throws E2dException {
    return etcd.setRole(node.clientUrl(), read, role.text(), Optional.empty());
  }

  public static E2dException refused(String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED, "standby", "", why + "; nothing was changed");
  }
}
