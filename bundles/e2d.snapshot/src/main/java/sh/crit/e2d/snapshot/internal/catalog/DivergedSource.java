package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Objects;

/**
 * The node that made a diverged backup. It is recorded because several clusters may have the same
 * ID.
 *
 * @param address as in the owner's record; empty for a companion, and for e2d 1.0.0 or earlier
 * @param rolledBack whether the node had found that its cluster lacks stored writes
 */
public record DivergedSource(String address, String fingerprint, boolean rolledBack) {
  /** A backup with an unknown source is attributed to every cluster with its cluster ID. */
  public static final DivergedSource UNKNOWN = new DivergedSource("", "", true);

  public DivergedSource {
    Objects.requireNonNull(address);
    Objects.requireNonNull(fingerprint);
  }
}
