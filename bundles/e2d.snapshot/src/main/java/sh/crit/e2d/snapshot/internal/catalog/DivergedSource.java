package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Objects;

/**
 * The node that made a diverged backup, which does not continue the store's main history. The node
 * is recorded because several clusters may have the same ID.
 *
 * @param address as in the record of the store's owner; empty for a companion, and for e2d 1.0.0 or
 *     earlier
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
