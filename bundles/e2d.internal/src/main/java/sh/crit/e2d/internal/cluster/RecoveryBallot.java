package sh.crit.e2d.internal.cluster;

/**
 * A proposal that a cluster which has lost its majority continue with the data of one node, the
 * candidate. The candidate acts only if this ballot is the latest vote of every present node,
 * including itself.
 *
 * @param number higher than the number of every ballot that the proposer knew
 * @param proposal a unique ID, which distinguishes ballots with the same number
 * @param candidate the candidate's member name
 * @param peerUrl the candidate's peer URL
 * @param clusterId the cluster that the candidate's data belongs to
 * @param lastTerm the term of the last entry in the candidate's log
 * @param lastIndex the index of that entry
 * @param backup the ID of a backup that is restored instead, because it contains more than any
 *     surviving member's data; empty to continue with the candidate's data
 */
public record RecoveryBallot(
    long number,
    String proposal,
    String candidate,
    String peerUrl,
    long clusterId,
    long lastTerm,
    long lastIndex,
    String backup) {
  /**
   * Accepts ballots without a backup field, as builds before 1.0.0 send them. Such nodes are
   * refused, but their messages must be readable for that.
   */
  public RecoveryBallot {
    backup = backup == null ? "" : backup;
  }

  /** Whether a backup is restored in place of the surviving members' data. */
  public boolean restores() {
    return !backup.isEmpty();
  }
}
