package sh.crit.e2d.snapshot.internal.rules;

import java.util.Set;
import sh.crit.e2d.snapshot.internal.rules.HistoryRelation.Diverged;
import sh.crit.e2d.snapshot.internal.rules.HistoryRelation.Reason;

/** Decides whether a cluster continues the history in its store. */
public final class HistoryRule {
  private HistoryRule() {}

  /** Which cluster has made the head, which is the last backup of the history. */
  public enum Head {
    NONE,
    OTHER_ID,
    SAME_ID,
    /** This cluster, which has been recovered from a lost quorum since. */
    BEFORE_OUR_RECOVERY,
    /** A cluster with this ID that was recovered without this one's members. */
    AFTER_THEIR_RECOVERY
  }

  /** What a node has found out about its cluster's data. */
  public enum Evidence {
    /** The cluster is behind what is stored, or has other data at a stored revision. */
    CONTRADICTS_STORE,
    /** This node has found that before. Later writes can hide a rollback, but do not undo it. */
    CONTRADICTED_BEFORE,
    /** The data in which the node found it has been replaced since. */
    DATA_REPLACED,
    /** A member of this cluster has stored a diverged backup since the head. */
    OWN_DIVERGED_BACKUP,
    /** The member has no quorum, so it may only lag behind. */
    MAY_LAG
  }

  /** Returns the relation to the history, whose current timeline has this number. */
  public static HistoryRelation decide(long timeline, Head head, Set<Evidence> evidence) {
    if (head == Head.NONE) {
      return new HistoryRelation.Continues();
    }
    if (evidence.contains(Evidence.MAY_LAG)) {
      return new HistoryRelation.Unknown();
    }
    if (head == Head.AFTER_THEIR_RECOVERY) {
      return new Diverged(timeline, Reason.SUPERSEDED);
    }
    if (isRolledBack(evidence)) {
      return new Diverged(timeline, Reason.ROLLED_BACK);
    }
    return head == Head.SAME_ID
        ? new HistoryRelation.Continues()
        : new HistoryRelation.AnotherCluster();
  }

  /** Whether the evidence shows that the cluster lacks stored writes. */
  public static boolean isRolledBack(Set<Evidence> evidence) {
    boolean stillHolds =
        evidence.contains(Evidence.CONTRADICTED_BEFORE)
            && !evidence.contains(Evidence.DATA_REPLACED);
    return stillHolds
        || evidence.contains(Evidence.CONTRADICTS_STORE)
        || evidence.contains(Evidence.OWN_DIVERGED_BACKUP);
  }
}
