package sh.crit.e2d.internal.cluster;

import java.util.List;

/**
 * A completed recovery from quorum loss: a cluster has continued with the data of one member, and
 * removed the others. Their log entries up to {@code term} and {@code index} are part of the
 * cluster's history; later ones are not.
 *
 * @param clusterId the cluster's ID, which a recovery does not change
 * @param term the term of the last log entry that the recovery kept
 * @param index the index of that entry
 * @param givenUp the IDs of the members that the recovery removed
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
   * Whether a member's data includes the recovery, meaning that it lists none of the removed
   * voters. It still lists them if the node failed before the recovery was complete. Learners are
   * ignored, because some versions of etcd leave them in the list.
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
