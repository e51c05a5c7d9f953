package sh.crit.e2d.snapshot.internal.recording;

import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.node.CompanionView;

/** Determines whether it is this node's job to make backups and record changes. Any thread. */
public interface BackupDuty extends AutoCloseable {
  /** Whether this node has the job. May block for seconds. */
  boolean leads();

  /**
   * Whether this node has the job, decided without blocking from the given status of the member.
   */
  default boolean leads(EtcdCluster.MemberStatus now) {
    return now.leaderId() == now.memberId();
  }

  /**
   * Whether a node without the job can be sure that the node with the job uses the same directory.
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
