package sh.crit.e2d.internal.cluster;

import java.util.List;

/**
 * A completed recovery: a cluster has continued with the data of one member, without the others.
 * Entries of the others up to that point are part of the cluster's history; later ones are not.
 *
 * @param clusterId the cluster; a recovery keeps its id
 * @param term the term of the last common entry
 * @param index the index of that entry
 * @param givenUp the ids of the members that the cluster has continued without
 */
public record RecoveryRecord(long clusterId, long term, long index, List<Long> givenUp) {
  public RecoveryRecord {
    givenUp = List.copyOf(givenUp);
  }

  /** Whether the recovery has removed the member that this data belongs to. */
  public boolean gaveUp(DataDescriptor copy) {
    return copy.isIntact() && copy.clusterId() == clusterId && givenUp.contains(copy.memberId());
  }

  /**
   * Whether a member's data has entries that the recovery did not include. The answer may be
   * inexact, because a running etcd does not report the term of its last entry.
   */
  public boolean isBehind(DataDescriptor copy) {
    boolean termUnknown = copy.lastTerm() == 0;
    return copy.lastTerm() > term
        || ((termUnknown || copy.lastTerm() == term) && copy.index() > index);
  }

  /**
   * Whether a member's data includes the recovery. If the node failed before the recovery was
   * complete, its data still lists the voters that would have been removed. Learners are ignored,
   * because some versions of etcd leave them in the list.
   */
  public boolean tookPlaceIn(DataDescriptor copy) {
    return copy.isIntact()
        && copy.clusterId() == clusterId
        && !copy.members().isEmpty()
        && copy.members().stream()
            .filter(m -> !m.learner())
            .map(Member::id)
            .noneMatch(givenUp::contains);
  }
}
