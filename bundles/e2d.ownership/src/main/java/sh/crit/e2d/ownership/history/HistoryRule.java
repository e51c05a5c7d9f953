package sh.crit.e2d.ownership.history;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.history.HistoryRelation.Diverged;
import sh.crit.e2d.ownership.history.HistoryRelation.Reason;
import sh.crit.e2d.ownership.node.Participant;

/**
 * Decides whether a cluster continues the history of backups in its store. The store records which
 * cluster owns it, and other clusters can ask that owner whether it is alive.
 */
public final class HistoryRule {
  private HistoryRule() {}

  /** Which cluster has made the last backup of the history (the head). */
  public enum Head {
    NONE,
    OTHER_ID,
    SAME_ID,
    /** This cluster made the backup, and has since been recovered from a loss of quorum. */
    BEFORE_OUR_RECOVERY,
    /** A cluster with the same ID made the backup, after a recovery that left our members out. */
    AFTER_THEIR_RECOVERY;

    /** Compares the cluster that made the last backup, if there is one, with the given cluster. */
    public static Head of(Optional<ClusterInstance> maker, ClusterInstance cluster) {
      if (maker.filter(instance -> instance.cluster().equals(cluster.cluster())).isEmpty()) {
        return maker.isEmpty() ? NONE : OTHER_ID;
      }
      if (maker.get().isSame(cluster)) {
        return SAME_ID;
      }
      return maker.get().term() > cluster.term() ? AFTER_THEIR_RECOVERY : BEFORE_OUR_RECOVERY;
    }
  }

  /**
   * Whether the cluster runs on the machines that the store records for its owner. The cluster ID
   * does not show this, because a clone of the disks has the same ID.
   */
  public enum Identity {
    /** The ownership record has not been read yet, or the owner still has time to answer. */
    PENDING,
    /** The machines are not the recorded ones, and the owner has answered, now or earlier. */
    CLONE,
    /**
     * The machines are the recorded ones, the owner does not answer, or the owner has another
     * cluster ID.
     */
    SETTLED,
    /** The cluster has two stores, and one of them records that a successor has served. */
    REPLACED
  }

  /** What a node has found out about its cluster's data. */
  public enum Evidence {
    /** The cluster is behind the store, or has different data at a stored revision. */
    CONTRADICTS_STORE,
    /**
     * This node has found earlier that the cluster contradicts the store. That still counts,
     * because later writes can hide a rollback but do not undo it.
     */
    CONTRADICTED_BEFORE,
    /** The data in which the node found the contradiction has since been replaced. */
    DATA_REPLACED,
    /** A member of this cluster has found a rollback, and has made a diverged backup. */
    OWN_DIVERGED_BACKUP,
    /** The member seems to contradict the store, but has no quorum, so it may just be lagging. */
    MAY_LAG
  }

  /** Returns the cluster's relation to the history. The first condition that holds decides. */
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
    if (identity == Identity.REPLACED && head == Head.SAME_ID) {
      return new Diverged(Reason.REPLACED);
    }
    if (identity == Identity.PENDING || evidence.contains(Evidence.MAY_LAG)) {
      return new HistoryRelation.Unknown();
    }
    return head == Head.SAME_ID
        ? new HistoryRelation.Continues()
        : new HistoryRelation.AnotherCluster();
  }

  /** Whether the evidence shows that the cluster lacks writes that the store has. */
  public static boolean isRolledBack(Set<Evidence> evidence) {
    boolean stillHolds =
        evidence.contains(Evidence.CONTRADICTED_BEFORE)
            && !evidence.contains(Evidence.DATA_REPLACED);
    return stillHolds
        || evidence.contains(Evidence.CONTRADICTS_STORE)
        || evidence.contains(Evidence.OWN_DIVERGED_BACKUP);
  }

  /**
   * Returns the identity after the ownership record was read. A clone remains a clone until the
   * operator makes it the store's owner, even if the original stops answering or the store is
   * emptied.
   *
   * @param serves whether the cluster has a quorum, without which it does not ask the owner
   */
  public static Identity identity(Identity before, Ownership ownership, boolean serves) {
    if (ownership.verdict() == Ownership.Verdict.OWNER) {
      return Identity.SETTLED;
    }
    if (before == Identity.CLONE || ownership.finding() == Ownership.Finding.CLONE) {
      return Identity.CLONE;
    }
    if (!serves) {
      return before;
    }
    return ownership.verdict() == Ownership.Verdict.ASKING ? Identity.PENDING : Identity.SETTLED;
  }

  /**
   * Like {@link #identity}, for a cluster with two stores. Its successor may never write to this
   * one, so the author of the last backup cannot simply go on.
   */
  public static Identity identityInPair(Identity before, Ownership ownership, Participant me) {
    Identity alone = identity(before, ownership, me.role() == Participant.Role.SERVING);
    String own = me.instance().cluster();
    if (alone == Identity.CLONE || own.isEmpty()) {
      return alone;
    }
    if (ownership.finding() == Ownership.Finding.OTHER_PAIR) {
      return Identity.PENDING;
    }
    boolean replaced =
        !List.of("", own).contains(ownership.ownerId())
            && ownership.replaced().contains(HexId.parse(own));
    return replaced ? Identity.REPLACED : alone;
  }
}
