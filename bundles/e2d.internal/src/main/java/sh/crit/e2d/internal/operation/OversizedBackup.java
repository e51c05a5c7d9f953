package sh.crit.e2d.internal.operation;

import java.util.Optional;
import sh.crit.e2d.common.text.HumanText;

/**
 * The warning in a restore plan about a backup whose database exceeds this node's etcd quota.
 *
 * <p>Incremental backups are not counted, because the size that they add is known only once they
 * are applied.
 */
public final class OversizedBackup {

  private OversizedBackup() {}

  /**
   * Returns the one-line warning; empty if the backup fits.
   *
   * @param bytes the size of the backup's database; 0 if unknown
   * @param quota etcd's quota in bytes; 0 for none
   */
  public static Optional<String> warning(long bytes, long quota) {
    if (quota <= 0 || bytes < quota) {
      return Optional.empty();
    }
    return Optional.of(
        ("warning: the backup has %s, and the quota is %s: etcd's database is full until old"
                + " revisions are dropped and it is defragmented. If the keys themselves do not"
                + " fit, first raise quota-backend-bytes in etcd.flags")
            .formatted(HumanText.size(bytes), HumanText.size(quota)));
  }
}
