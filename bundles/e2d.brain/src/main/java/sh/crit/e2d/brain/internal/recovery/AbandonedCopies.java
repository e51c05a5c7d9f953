package sh.crit.e2d.brain.internal.recovery;

import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.RecoveryRecord;

/**
 * Compares two copies of one cluster's data, using the records of recoveries from quorum loss. A
 * recovery continues with one member's copy, and abandons the copies of the other members.
 *
 * <p>A recovery keeps the cluster's ID, so the ID does not show whether a copy was abandoned. Each
 * recovery is recorded before its etcd starts. The record is valid only if the member list in the
 * data has none of the abandoned voters; otherwise the recovery was not carried out. There are
 * three cases:
 *
 * <ul>
 *   <li>An abandoned copy whose log ends at or before the point of the recovery is contained in the
 *       recovered cluster. Its node comes back as a new member.
 *   <li>An abandoned copy with more entries has continued on its own, or has writes that the
 *       recovery lacked. It is refused.
 *   <li>For a copy that no record mentions, the member lists decide, see {@link DivergedClusters}.
 * </ul>
 */
public final class AbandonedCopies {
  private AbandonedCopies() {}

  /**
   * Returns the recovery that the local data has gone through, and that abandoned the other copy.
   */
  static Optional<RecoveryRecord> byThisNode(RuleContext context, DataDescriptor other) {
    return context.recoveries().stream().filter(r -> r.gaveUp(other)).findFirst();
  }

  /** Returns a recovery that another node reports, and that abandoned the local data. */
  public static Optional<RecoveryRecord> byOthers(RuleContext context) {
    return context.clusterPeers().stream()
        .flatMap(p -> p.recoveries().stream())
        .filter(r -> r.gaveUp(context.data()))
        .findFirst();
  }

  /**
   * Whether this node has a record of a recovery that abandoned its data, and the recovered cluster
   * may still exist. The abandoned copies can be a majority, and would elect a leader of their own
   * if they were started.
   */
  static boolean isRemembered(RuleContext context) {
    return context.state().recoveries().stream()
        .anyMatch(
            r -> r.gaveUp(context.data()) && !r.isBehind(context.data()) && !isLost(context, r));
  }

  /** Whether all nodes are reachable, and they hold only data that the recovery abandoned. */
  private static boolean isLost(RuleContext context, RecoveryRecord recovery) {
    return areAllKnown(context)
        && context.clusterPeers().stream()
            .allMatch(p -> !p.data().isIntact() || recovery.gaveUp(p.data()));
  }

  /** Whether all nodes are reachable, and have finished reading their data directories. */
  static boolean areAllKnown(RuleContext context) {
    return context.clusterPeers().size() + 1 >= context.size()
        && NoClusterRules.unseen(context).isEmpty()
        && QuorumLossDetector.unread(context).isEmpty();
  }

  /** Whether any known recovery continued without this copy. */
  static boolean isAbandoned(RuleContext context, DataDescriptor copy) {
    return Stream.concat(
            context.recoveries().stream(),
            context.clusterPeers().stream().flatMap(p -> p.recoveries().stream()))
        .anyMatch(r -> r.gaveUp(copy));
  }
}
