package sh.crit.e2d.snapshot.internal.recording;

import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.node.CompanionView;

/**
 * Determines whether it is this node's job to make backups and record etcd's changes. May be called
 * from any thread.
 */
public interface BackupDuty extends AutoCloseable {
  /** Whether this node has the job. May block for seconds. */
  boolean leads();

  /** Whether this node has the job, given its etcd member's status. Does not block. */
  default boolean leads(EtcdCluster.MemberStatus now) {
    return now.leaderId() == now.memberId();
  }

  /**
   * Whether the way in which the job is assigned proves that this node uses the same backup
   * directory as the node that has the job.
   */
  default boolean provesSharedStore() {
    return false;
  }

  default CompanionView view() {
    return CompanionView.NO_RECORDER;
  }

  default void start() {}

  @Override
  default void close() {}
}
