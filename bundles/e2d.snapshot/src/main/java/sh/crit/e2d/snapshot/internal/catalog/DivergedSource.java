package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Objects;

/**
 * The node that has made a diverged backup. Several clusters may have one ID.
 *
 * @param address as in the owner's record; empty for a companion, and for e2d 1.0.0 or earlier
 * @param rolledBack whether the node had found that its cluster lacks stored writes
 */
public record DivergedSource(String address, String fingerprint, boolean rolledBack) {
  /** Such a backup counts for every cluster with its ID. */
  public static final DivergedSource UNKNOWN = new DivergedSource("", "", true);

  public DivergedSource {
    Objects.requireNonNull(address);
    Objects.requireNonNull(fingerprint);
  }
}
