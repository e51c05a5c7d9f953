package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * The object by which one companion tells the others of its cluster that it records. It writes the
 * object again and again, each time with other content.
 */
public record RecorderClaim(Catalog catalog, long clusterId) {

  /** Returns the name of the object. */
  public String name() {
    // A cluster that has left the history of its ID needs a recorder of its own.
    String suffix = catalog.viewpoint().diverged() ? "-apart" : "";
    return catalog.names().folder() + "recorder-" + HexId.format(clusterId) + suffix + ".txt";
  }

  public Optional<StoredObject> find() throws E2dException {
    return catalog.store().find(name());
  }

  /** Returns the name of the node that has written it last. */
  public String node() throws E2dException {
    String first = SmallObjects.read(catalog.store(), name()).lines().findFirst().orElse("");
    return first.matches("[\\w.-]{1,255}") ? first : "another node";
  }

  /**
   * Writes it in place of what was seen.
   *
   * @throws E2dException PRECONDITION_FAILED if another node has been faster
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
