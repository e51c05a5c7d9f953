package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * An object in the backup store with which a companion claims that it records the backups of its
 * cluster, so that the other companions do not. The companion keeps rewriting the object, each time
 * with different content.
 */
public record RecorderClaim(Catalog catalog, long clusterId) {

  /** Returns the name of the object. */
  public String name() {
    // A cluster that has diverged from the store's main history may still have the same cluster ID,
    // so it needs a separate claim.
    String suffix = catalog.viewpoint().diverged() ? "-apart" : "";
    return catalog.names().folder() + "recorder-" + HexId.format(clusterId) + suffix + ".txt";
  }

  public Optional<StoredObject> find() throws E2dException {
    return catalog.store().find(name());
  }

  /** Returns the name of the node that last wrote the object. */
  public String node() throws E2dException {
    String first = SmallObjects.read(catalog.store(), name()).lines().findFirst().orElse("");
    return first.matches("[\\w.-]{1,255}") ? first : "another node";
  }

  /**
   * Writes the object, provided that it has not changed since it was last read.
   *
   * @throws E2dException PRECONDITION_FAILED if another node wrote it first
   */
  public StoredObject write(String node, long chance, Optional<StoredObject> seen)
      throws E2dException {
    Condition condition = seen.map(Condition::unchanged).orElse(Condition.ABSENT);
    String text = node + "\n" + Long.toHexString(chance) + "\n";
    return SmallObjects.write(catalog.store(), name(), text, condition);
  }

  public void delete() throws E2dException {
    catalog.store().delete(name());
  }
}
