package sh.crit.e2d.internal.standby;

import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Creates a node's standby control. Every node has one, because any cluster may get a standby, or
 * may have been fenced by one.
 *
 * <p><b>Lifecycle.</b> Core requires this service, and has no other way to start etcd than {@link
 * StandbyControl#process}. So no etcd is started while the service is missing, and a running one
 * keeps serving as it was started.
 *
 * <p><b>Threading.</b> Methods may be called from any thread, and return at once.
 */
public interface Standbys {
  /**
   * The prefix of the ID of a backup that is in the followed store, and not in the cluster's own.
   */
  String FOLLOWED = Ballot.FOLLOWED;

  /** Whether a cluster that is bootstrapped with this backup is a standby. */
  static boolean isFollowed(String backup) {
    return backup.startsWith(FOLLOWED);
  }

  /**
   * Creates a node's standby control without calling the host. It must be closed before this
   * service is unregistered.
   */
  StandbyControl open(NodeFiles files, StandbyHost host);
}
