package sh.crit.e2d.snapshot.internal.rules;

import java.util.Set;
import sh.crit.e2d.internal.cluster.StoreStanding;
import sh.crit.e2d.snapshot.internal.rules.HistoryRelation.Diverged;
import sh.crit.e2d.snapshot.internal.rules.HistoryRelation.Reason;

/** Decides whether a cluster continues the history in its store. */
public final class HistoryRule {
  private HistoryRule() {}

  /** Which cluster has made the last backup of the history (the head). */
  public enum Head {
    NONE,
    OTHER_ID,
    SAME_ID,
    /** This cluster, which has since been recovered from a loss of quorum. */
    BEFORE_OUR_RECOVERY,
    /** A cluster with this ID that was recovered without this one's members. */
    AFTER_THEIR_RECOVERY
  }

  /**
   * Whether the cluster runs on the machines in the owner's record. The cluster ID does not show
   * this, because a clone has the same ID.
   */
  public enum Identity {
    /** The record has not been read yet, or its owner still has time to answer. */
    PENDING,
    /** The machines are not the recorded ones, and the owner has answered, now or earlier. */
    CLONE,
    /**
     * The machines are the recorded ones, the owner does not answer, or the owner has another
     * cluster ID.
     */
    SETTLED
  }

  /** What a node has found out about its cluster's data. */
  public enum Evidence {
    /** The cluster is behind what is stored, or has other data at a stored revision. */
    CONTRADICTS_STORE,
    /**
     * This node has found a contradiction before. Later writes can hide a rollback, but do not undo
     * it.
     */
    CONTRADICTED_BEFORE,
    /** The data in which the node found the contradiction has since been replaced. */
    DATA_REPLACED,
    /** A member of this cluster has found a rollback, and has made a diverged backup. */
    OWN_DIVERGED_BACKUP,
    /** The member has no quorum, so it may only lag behind. */
    MAY_LAG
  }

  /** Returns the relation. The first condition that holds decides. */
  public static HistoryRelation decide(Identity identity, Head head, Set<Evidence> evidence) {
    if (identity == Identity.CLONE) {
      return new Diverged(Reason.CLONE);
    }
    if (head == Head.NONE) {
      return new HistoryRelation.Continues();
    }
    if (head == Head.AFTER_THEIR_RECOVERY) {
      return new Diverged(Reason.SUPERSEDED);
    }
    if (isRolledBack(evidence)) {
      return new Diverged(Reason.ROLLED_BACK);
    }
    if (identity == Identity.PENDING || evidence.contains(Evidence.MAY_LAG)) {
      return new HistoryRelation.Unknown();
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

  /**
   * Returns the identity after the owner's record was read. A clone remains a clone even if its
   * original stops answering or the store is emptied, until the operator makes it the store's
   * owner.
   *
   * @param serves whether the cluster has a quorum, without which it does not ask the owner
   */
  public static Identity identity(Identity before, StoreStanding standing, boolean serves) {
    if (standing.verdict() == StoreStanding.Verdict.OWNER) {
      return Identity.SETTLED;
    }
    if (before == Identity.CLONE || standing.finding() == StoreStanding.Finding.COPY) {
      return Identity.CLONE;
    }
    if (!serves) {
      return before;
    }
    return standing.verdict() == StoreStanding.Verdict.ASKING ? Identity.PENDING : Identity.SETTLED;
  }
}
