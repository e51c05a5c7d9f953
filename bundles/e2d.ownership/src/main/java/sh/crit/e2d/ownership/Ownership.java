package sh.crit.e2d.ownership;

import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.model.CloudMachine;

/**
 * What a node has found out about which cluster owns the backup store. A node checks whether the
 * owner is alive by asking it through the store.
 *
 * @param owner the cluster that the store records as its owner, for display
 * @param ownerId the owner's cluster ID; empty if it has none yet
 * @param trace the store's evidence that another cluster was restored to replace this node's
 * @param replaced the IDs of the clusters that the owner has replaced
 * @param machines the {@link CloudMachine#id}s of the owner's members, as far as they are known
 * @param asked whether this node has had to ask whether the owner is alive
 * @param rival another running cluster that uses the same store
 * @param finding additional evidence that the node has to remember
 */
public record Ownership(
    Verdict verdict,
    String owner,
    String ownerId,
    RestoreTrace trace,
    Set<Long> replaced,
    Set<String> machines,
    boolean asked,
    Optional<ClusterInstance> rival,
    Finding finding) {
  /** The result if the node has no store, or if the store has no backups of any cluster. */
  public static final Ownership VACANT = of(Verdict.VACANT, "");

  /** There is no verdict yet, because the backups are still being listed. */
  public static final Ownership LISTING = of(Verdict.ASKING, "").with(Finding.UNLISTED);

  /** The evidence behind a verdict, in the cases where that evidence has lasting consequences. */
  public enum Finding {
    NONE,
    /** Only the ownership record was read. The listing of backups may still contradict it. */
    UNLISTED,
    /** This cluster runs on a clone of an owner's data, and that owner has answered. */
    CLONE,
    /** This cluster kept serving while another replaced it, so it is also allowed to restart. */
    SERVED_THROUGH,
    /** This cluster had been replaced before it started, as its successor or the clocks show. */
    OUTDATED,
    /** The owner has answered this node, which has no data and discovers one of its machines. */
    NEIGHBOUR,
    /**
     * The owner has answered this node, which has no data and has never seen any of its machines.
     */
    OUTSIDER,
    /** The store's owner has another partner store, so this node leaves the store alone. */
    OTHER_PAIR
  }

  /** What the ownership of the store means for this node. */
  public enum Verdict {
    /** The store has no owner until it gets a backup. */
    VACANT,
    /** This cluster owns the store. */
    OWNER,
    /** The owner is gone or does not answer, so this cluster may take over the store. */
    FREE,
    /** The owner has been asked whether it is alive, and still has time to answer. */
    ASKING,
    /**
     * The owner is alive or has replaced this cluster, so this node restores nothing and starts no
     * etcd.
     */
    TAKEN,
    /** This cluster may serve, but its backups are stored separately from the owner's. */
    APART
  }

  /** Returns a result that has only a verdict and an owner. */
  public static Ownership of(Verdict verdict, String owner) {
    return new Ownership(
        verdict,
        owner,
        "",
        RestoreTrace.NONE,
        Set.of(),
        Set.of(),
        false,
        Optional.empty(),
        Finding.NONE);
  }

  /** Whether both the owner's record and the listing of backups show this cluster as the owner. */
  public boolean isOwner() {
    return verdict == Verdict.OWNER && finding != Finding.UNLISTED;
  }

  /** Returns a copy that records that this node has had to ask whether an owner is alive. */
  public Ownership afterAsking() {
    return new Ownership(verdict, owner, ownerId, trace, replaced, machines, true, rival, finding);
  }

  /** Returns a copy with another finding. */
  public Ownership with(Finding other) {
    return new Ownership(verdict, owner, ownerId, trace, replaced, machines, asked, rival, other);
  }
}
