package sh.crit.e2d.internal.cluster;

/**
 * What a node reports to its peers about its cluster's ownership of the backup store.
 *
 * @param address the node's address in the record of the store's owner
 * @param fingerprint distinguishes its machine from another one with that address; may be empty
 * @param replacedBy the cluster that has replaced this node's, for display; empty if the node has
 *     saved none
 * @param takeover identifies an {@code e2d takeover} that the node has received, until its cluster
 *     serves; or empty
 */
public record OwnerInfo(
    String address, String fingerprint, State state, String replacedBy, String takeover) {
  /** A state that only a later e2d version knows is read as NONE. */
  public OwnerInfo {
    state = state == null ? State.NONE : state;
  }

  /** What the node knows. */
  public enum State {
    NONE,
    /** The node's store records the node's cluster as its owner. */
    OWNER,
    /** The node's cluster runs on a copy of the owner's data, and the owner has answered. */
    COPY,
    /** The node started etcd with neither a running quorum nor an answer from the store. */
    UNCHECKED,
    /**
     * The node's cluster had been replaced before an unchecked start, and the successor has
     * answered.
     */
    OUTDATED
  }
}
