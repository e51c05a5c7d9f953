package sh.crit.e2d.internal.node;

/**
 * The space in the database of this node's etcd, in bytes.
 *
 * @param size the database file
 * @param inUse what defragmentation would leave of it
 * @param quota the size at which etcd accepts no more writes; 0 for none
 * @param fullTime when the quota will be reached at the pace of the last hours, ISO-8601 in UTC;
 *     empty if that is not in sight
 */
public record SpaceView(long size, long inUse, long quota, String fullTime) {
  /** Whether four fifths of the quota are in use. */
  public boolean nearlyFull() {
    return quota > 0 && inUse >= quota / 5 * 4;
  }
}
