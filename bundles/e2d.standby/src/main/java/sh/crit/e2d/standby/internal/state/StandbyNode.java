package sh.crit.e2d.standby.internal.state;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.operation.PreparedOperation;

/** The local node, as the standby code sees it. Thread-safe. */
public interface StandbyNode {

  /** The client URL of this node's etcd. */
  String clientUrl();

  /** The value of {@code snapshot.file}; empty for none. */
  String ownStore();

  /** The value of {@code follow}; empty for none. */
  String follow();

  boolean runs();

  /** Whether the node's member was the leader at the last poll. */
  boolean leads();

  boolean isReadOnly();

  /** Returns the status that the node's own etcd reports. */
  MemberStatus status() throws E2dException;

  /**
   * Restarts etcd at once for a role change. Returns false, without a restart, if the node is
   * paused, leaving or in a restore.
   */
  boolean restart() throws E2dException;

  /** Makes all nodes of the cluster check their role and the backup stores immediately. */
  void wake();

  /**
   * Plans to replace the cluster's data with a backup.
   *
   * @param last an action that runs after the backup has been verified, right before the other
   *     nodes are asked to stop
   */
  PreparedOperation restore(String backup, PreparedOperation.Action last) throws E2dException;

  /** The names of the nodes that are paused or leaving, and thus do not restart etcd. */
  List<String> inactive();

  /** The directory of e2d's files in the node's data directory. */
  Path home();

  /** The bytes that are free on the disk of the data directory. */
  long freeBytes();

  /** A random ID for a failover. */
  long newId();

  long nanos();

  Instant now();

  void pause(long millis) throws E2dException;

  /** Whether this much time has passed since a reading of the monotonic clock. */
  default boolean isOver(long sinceNanos, Duration time) {
    return nanos() - sinceNanos >= time.toNanos();
  }

  /** Returns a monotonic clock value so far in the past that every timeout has elapsed since. */
  default long longAgo() {
    return nanos() - Duration.ofDays(365).toNanos();
  }
}
