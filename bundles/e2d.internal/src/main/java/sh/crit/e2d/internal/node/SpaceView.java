package sh.crit.e2d.internal.node;

/**
 * The space usage of the local etcd's database, in bytes.
 *
 * @param size the size of the database file
 * @param inUse the size that the file would have after a defragmentation
 * @param quota the size at which etcd accepts no more writes; 0 for none
 * @param fullTime when the quota will be reached at the growth rate of the last hours, ISO-8601 in
 *     UTC; empty if that is not foreseeable
 */
public record SpaceView(long size, long inUse, long quota, String fullTime) {
  /** Whether four fifths of the quota are in use. */
  public boolean nearlyFull() {
    return quota > 0 && inUse >= quota / 5 * 4;
  }
}
