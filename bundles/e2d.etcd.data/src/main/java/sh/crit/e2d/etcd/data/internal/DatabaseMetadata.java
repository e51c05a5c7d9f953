package sh.crit.e2d.etcd.data.internal;

import java.util.List;
import java.util.Set;
import sh.crit.e2d.internal.cluster.Member;

/**
 * The metadata in etcd's database.
 *
 * @param consistentIndex the last Raft index that was applied to the database, 0 if none is
 *     recorded
 * @param term the term of that index; 0 before etcd 3.5, which does not record it
 * @param revision the revision of the key-value store, as etcd would report it
 * @param members the membership as last applied
 * @param removed the IDs of removed members, which are never used again
 */
public record DatabaseMetadata(
    long consistentIndex, long term, long revision, List<Member> members, Set<Long> removed) {
  /** The revision of a store in which nothing was ever written. */
  static final long FIRST_REVISION = 1;

  /** A database that etcd has yet to initialise. */
  static final DatabaseMetadata EMPTY = new DatabaseMetadata(0, 0, 0, List.of(), Set.of());

  public DatabaseMetadata {
    members = List.copyOf(members);
    removed = Set.copyOf(removed);
  }

  /** Whether the database has never been written to by a cluster. */
  boolean isPristine() {
    return consistentIndex == 0
        && revision <= FIRST_REVISION
        && members.isEmpty()
        && removed.isEmpty();
  }
}
