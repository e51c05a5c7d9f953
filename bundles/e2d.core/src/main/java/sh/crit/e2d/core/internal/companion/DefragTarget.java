package sh.crit.e2d.core.internal.companion;

import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/** A voter that a companion can defragment, and a URL at which exactly this member has answered. */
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
   * Whether the database is full or nearly full, so that waiting would be worse than risking a pod
   * eviction.
   */
  boolean isUrgent() {
    return isFull() || (reportsQuota() && file().nearQuota());
  }

  /**
   * Whether the database has space again. If etcd does not report its quota, it is also enough that
   * the file has shrunk by 5%.
   */
  boolean hasSpace(long sizeWhenFull) {
    return file().hasSpace() || (!reportsQuota() && status.dbSize() <= sizeWhenFull / 20 * 19);
  }

  private boolean reportsQuota() {
    return !status.version().matches("3\\.[0-5]\\..*");
  }
}
