package sh.crit.e2d.internal.cluster;

/**
 * What a node tells its peers about its cluster and the backup store.
 *
 * @param address the node's address in the record of the store's owner
 * @param fingerprint tells its machine from another one with that address; may be empty
 * @param replacedBy the successor of its cluster, for people; empty if it has saved none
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
    /** Its store names its cluster as the owner. */
    OWNER,
    /** Its cluster is a copy of an owner that has answered. */
    COPY,
    /** It started etcd with neither a running quorum nor an answer from the store. */
    UNCHECKED,
    /** Its cluster had been replaced before such a start, and the successor has answered. */
    OUTDATED
  }
}
