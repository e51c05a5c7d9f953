package sh.crit.e2d.internal.cluster;

/**
 * An agreement on the node whose data a cluster continues with after losing its majority. The
 * candidate acts only if all present nodes, itself included, have voted for the ballot and for no
 * other one since; only the last vote of a node counts.
 *
 * @param number higher than that of all ballots that the proposer knew
 * @param proposal unique; equal numbers of two proposals are different ballots
 * @param candidate the candidate's member name
 * @param peerUrl the candidate's peer URL
 * @param clusterId the cluster whose data it is
 * @param lastTerm the term of the last entry in the candidate's log
 * @param lastIndex the index of that entry
 * @param backup the id of a backup that contains more than all remaining data and replaces it;
 *     empty to continue with the candidate's data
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
   * Accepts ballots without a backup field, as builds before 1.0.0 send them. The messages of such
   * nodes must be readable, so that the nodes can be refused.
   */
  public RecoveryBallot {
    backup = backup == null ? "" : backup;
  }

  /** Whether a backup replaces the remaining data. */
  public boolean restores() {
    return !backup.isEmpty();
  }
}
