package sh.crit.e2d.internal.operation;

import java.util.Optional;
import sh.crit.e2d.common.text.HumanText;

/**
 * What a plan says about a backup whose file does not fit this node's quota.
 *
 * <p>The changes after the backup are not counted, because what they add is known only once they
 * are applied.
 */
public final class OversizedBackup {

  private OversizedBackup() {}

  /**
   * Returns one line; empty if the backup fits.
   *
   * @param bytes the size of its database; 0 if that is not known
   * @param quota 0 for none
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
