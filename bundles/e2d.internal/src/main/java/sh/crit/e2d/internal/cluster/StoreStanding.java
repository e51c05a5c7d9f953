package sh.crit.e2d.internal.cluster;

import java.util.Set;
import sh.crit.e2d.api.model.CloudMachine;

/**
 * What a node has found out about which cluster owns the backup store.
 *
 * @param owner the cluster that the store records as its owner, for display
 * @param trace the store's evidence that another cluster was restored to replace this node's
 * @param replaced the clusters that the owner has replaced
 * @param machines the {@link CloudMachine#id}s of the owner's members, as far as they are known
 * @param asked whether this node has had to ask the owner
 * @param rival another cluster that serves concurrently with the same store, for display; or empty
 * @param finding what the node has to remember beyond the verdict
 */
public record StoreStanding(
    Verdict verdict,
    String owner,
    RestoreTrace trace,
    Set<Long> replaced,
    Set<String> machines,
    boolean asked,
    String rival,
    Finding finding) {
  /** For a node without a store, and for a store without a cluster's backups. */
  public static final StoreStanding VACANT = of(Verdict.VACANT, "");

  /** There is no verdict yet, because the backups are still being listed. */
  public static final StoreStanding LISTING = of(Verdict.ASKING, "").with(Finding.UNLISTED);

  /** The evidence behind a verdict, in the cases where that evidence has lasting consequences. */
  public enum Finding {
    NONE,
    /** Only the owner's record was read. The listing of backups may still contradict it. */
    UNLISTED,
    /** This cluster runs on a copy of an owner's data, and that owner has answered. */
    COPY,
    /** This cluster was replaced while it served, so it may also restart. */
    SERVED_THROUGH,
    /** This cluster had been replaced before it started, and its successor has answered. */
    OUTDATED
  }

  /** What the ownership of the store means for this node. */
  public enum Verdict {
    /** The store has no owner until it gets a backup. */
    VACANT,
    /** This cluster owns the store. */
    OWNER,
    /** The owner is gone or does not answer, so this cluster may claim the store. */
    FREE,
    /** The owner still has time to answer. */
    ASKING,
    /**
     * The owner is alive or has replaced this cluster, so this node restores nothing and starts no
     * etcd.
     */
    TAKEN,
    /** This cluster serves, and its backups are kept apart from those of the owner. */
    APART
  }

  /** A verdict without details. */
  public static StoreStanding of(Verdict verdict, String owner) {
    return new StoreStanding(
        verdict,
        owner,
        RestoreTrace.NONE,
        Set.of(),
        Set.of(),
        false,
        "",
        StoreStanding.Finding.NONE);
  }

  /** Returns a copy that records that this node has had to ask this owner or an earlier one. */
  public StoreStanding afterAsking() {
    return new StoreStanding(verdict, owner, trace, replaced, machines, true, rival, finding);
  }

  /** Returns a copy with another finding. */
  public StoreStanding with(Finding other) {
    return new StoreStanding(verdict, owner, trace, replaced, machines, asked, rival, other);
  }
}
