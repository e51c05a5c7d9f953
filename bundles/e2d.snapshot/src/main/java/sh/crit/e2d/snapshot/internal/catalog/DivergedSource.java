package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Objects;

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
}
