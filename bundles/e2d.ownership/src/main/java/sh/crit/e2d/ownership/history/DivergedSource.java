package sh.crit.e2d.ownership.history;

import java.util.Objects;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.record.OwnerRecord;

/**
 * The node that made a diverged backup, that is, a backup that does not continue the store's main
 * history. The node is recorded because several clusters may have the same ID.
 *
 * @param address the node's address, in the form that the store's owner record uses; empty if a
 *     companion, or e2d 1.0.0 or earlier, made the backup
 * @param rolledBack whether the node had found that its cluster lacks writes that are in the store
 */
public record DivergedSource(String address, String fingerprint, boolean rolledBack) {
  /** A backup with an unknown source is attributed to every cluster with its cluster ID. */
  public static final DivergedSource UNKNOWN = new DivergedSource("", "", true);

  public DivergedSource {
    Objects.requireNonNull(address);
    Objects.requireNonNull(fingerprint);
  }

  /**
   * Whether an automatic restore must not pass over this node's backup, because it has writes of
   * the owner that the history lacks. Only the owner knows itself as rolled back: a clone knows
   * itself as a clone, whatever its data.
   */
  public boolean hasOwnersWrites(
      ClusterInstance maker, long timeline, OwnerRecord.History history) {
    return rolledBack
        && !address.isEmpty()
        && maker.isSame(history.cluster())
        && timeline >= history.timeline();
  }
}
