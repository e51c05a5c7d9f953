package sh.crit.e2d.internal.snapshot;

/**
 * One stored backup.
 *
 * @param id its permanent name in its store
 * @param url its URL, without secrets
 * @param time when it was made, ISO-8601 in UTC
 * @param revision etcd's revision in it, 0 if it is not known
 * @param size the size of the database in bytes
 * @param storedSize the size of the stored object in bytes
 * @param sha256 the hash of the stored object in hexadecimal; empty if it is not known
 * @param compression "none", "gzip" or "zstd"
 * @param encryption "none", "sealed" (this version's format) or "e2d" (the format of e2d's Go
 *     version)
 * @param keyId the ID of its encryption key; empty if it is not encrypted
 * @param clusterId its cluster ID in hexadecimal; empty if it is not known
 * @param etcdVersion the version of the etcd that it was taken from; empty if it is not known
 * @param verified when it was last read back and verified, ISO-8601 in UTC; empty for never
 * @param drilled the time of its last restore test, ISO-8601 in UTC; empty for never
 * @param problem why it cannot be restored, in one line; empty if no problem is known
 * @param node the name of the node that made it; empty if it is not known
 * @param diverged whether it comes from a cluster that did not continue the store's history, such
 *     as a clone. Such a backup is restored only if its ID is specified
 */
public record BackupView(
    String id,
    String url,
    String time,
    long revision,
    long size,
    long storedSize,
    String sha256,
    String compression,
    String encryption,
    String keyId,
    String clusterId,
    String etcdVersion,
    String verified,
    String drilled,
    String problem,
    String node,
    boolean diverged) {

  /** Describes the backup's cluster and node, in words that can follow "the data of". */
  public String whose() {
    return (clusterId.isEmpty() ? "an unknown cluster" : "cluster " + clusterId)
        + (node.isEmpty() ? "" : " (backed up by " + node + ")");
  }

  /**
   * Describes in one line which cluster the data is from, and whether that is the running one.
   *
   * @param running the ID of the running cluster; empty for none
   */
  public String whoseFor(String running) {
    if (diverged) {
      return "the data is from a diverged backup of " + whose();
    }
    if (running.isEmpty() || clusterId.isEmpty()) {
      return "the data is from " + whose();
    }
    return clusterId.equals(running)
        ? "the data is from this " + whose()
        : "the data is from another " + whose() + "; this cluster is " + running;
  }
}
