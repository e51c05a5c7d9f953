package sh.crit.e2d.internal.standby;

import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Creates a node's standby control. Every node has one, because any cluster may get a standby, or
 * may have been made read-only by a failover to a standby.
 *
 * <p><b>Lifecycle.</b> The core bundle requires this service, and can start etcd only through
 * {@link StandbyControl#process}. So while the service is missing, no etcd is started, and a
 * running etcd keeps serving in the mode in which it was started.
 *
 * <p><b>Threading.</b> Methods may be called from any thread, and return at once.
 */
public interface Standbys {
  /** The ID prefix that marks a backup as being in the primary's store, not the cluster's own. */
  String FOLLOWED = Ballot.FOLLOWED;

  /** Whether a cluster that is bootstrapped with this backup is a standby. */
  static boolean isFollowed(String backup) {
    return backup.startsWith(FOLLOWED);
  }

  /**
   * Creates a node's standby control without calling the host. The control must be closed before
   * this service is unregistered.
   */
  StandbyControl open(NodeFiles files, StandbyHost host);
}
