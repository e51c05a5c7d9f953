package sh.crit.e2d.core.internal.companion;

import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/** A voting member to defragment, with a URL at which this specific member has answered. */
record DefragTarget(String name, String url, MemberStatus status) {
  long id() {
    return status.memberId();
  }

  boolean leads() {
    return status.leaderId() == id();
  }

  DatabaseFile file() {
    return new DatabaseFile(status.dbSize(), status.dbInUse(), status.dbQuota());
  }

  boolean isFull() {
    return status.problems().stream().anyMatch(problem -> problem.contains("NOSPACE"));
  }

  /**
   * Whether the database is full or nearly full. It is then defragmented even if the disk space
   * that this takes may cause a pod eviction.
   */
  boolean isUrgent() {
    return isFull() || (reportsQuota() && file().nearQuota());
  }

  /**
   * Whether a database that was full is far enough below its quota again. If etcd does not report
   * its quota, it is also enough that the file has shrunk by 5%.
   */
  boolean hasSpace(long sizeWhenFull) {
    return file().hasSpace() || (!reportsQuota() && status.dbSize() <= sizeWhenFull / 20 * 19);
  }

  private boolean reportsQuota() {
    return !status.version().matches("3\\.[0-5]\\..*");
  }
}
