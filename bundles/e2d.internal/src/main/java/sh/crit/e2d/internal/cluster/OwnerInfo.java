package sh.crit.e2d.internal.cluster;

/**
 * What a node reports to its peers about its cluster's ownership of the backup store. The store
 * records one cluster as its owner.
 *
 * @param address the address that identifies the node in that ownership record
 * @param fingerprint distinguishes the node's machine from another with that address; may be empty
 * @param replacedBy the cluster that has replaced this node's cluster, for display; empty if the
 *     node has saved none
 * @param takeover the ID of an {@code e2d takeover} command that the node has received, kept until
 *     its cluster serves; otherwise empty
 * @param store a digest of the URL of the node's store; empty if it is not known
 */
public record OwnerInfo(
    String address,
    String fingerprint,
    State state,
    String replacedBy,
    String takeover,
    String store) {
  /** A state that only a later e2d version knows is read as NONE. */
  public OwnerInfo {
    state = state == null ? State.NONE : state;
    store = store == null ? "" : store;
  }

  /** How the node's cluster relates to the owner of the backup store. */
  public enum State {
    NONE,
    /** The backup store records the node's cluster as its owner. */
    OWNER,
    /**
     * The node's cluster runs on a copy of the owner's data, and the owner has confirmed that it is
     * alive.
     */
    COPY,
    /**
     * The node started etcd without an ownership check: no quorum was running, and the store did
     * not answer.
     */
    UNCHECKED,
    /** The node's cluster had already been replaced when it started without an ownership check. */
    OUTDATED
  }
}
