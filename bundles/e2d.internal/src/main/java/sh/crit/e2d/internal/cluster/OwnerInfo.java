package sh.crit.e2d.internal.cluster;

/**
 * What a node reports to its peers about its cluster and the backup store.
 *
 * @param address the node's address in the record of the store's owner
 * @param fingerprint distinguishes its machine from another one with that address; may be empty
 * @param replacedBy the successor of its cluster, for display; empty if it has saved none
 * @param takeover identifies an {@code e2d takeover} that it has received, until its cluster
 *     serves; or empty
 */
public record OwnerInfo(
    String address, String fingerprint, State state, String replacedBy, String takeover) {
  /** A state of a later version is read as none. */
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
    /** It started etcd with neither a running quorum nor an answer from the store. */
    UNCHECKED,
    /**
     * The node's cluster had been replaced before an unchecked start, and the successor has
     * answered.
     */
    OUTDATED
  }
}
