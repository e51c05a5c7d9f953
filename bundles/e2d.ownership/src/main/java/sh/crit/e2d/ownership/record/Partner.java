package sh.crit.e2d.ownership.record;

import java.util.Optional;
import sh.crit.e2d.ownership.Ownership;

/**
 * The other store of a node that has two, as the protocol of one store sees it.
 *
 * @param name the other store's name in owner records; empty if the node has one store
 * @param isFirst whether the other store is {@code snapshot.file}
 * @param seen the result of the node's last turn in the other store
 */
public record Partner(String name, boolean isFirst, Optional<Partner.Sighting> seen) {
  public static final Partner NONE = new Partner("", false, Optional.empty());

  /**
   * What a turn has found in a store.
   *
   * @param record empty if the store has no backups
   * @param paired whether the record names the node's other store
   * @param verdict the verdict by this store alone; empty if the store has failed since
   * @param nanos when the turn began
   */
  public record Sighting(
      Optional<OwnerRecord> record,
      boolean paired,
      Optional<Ownership.Verdict> verdict,
      long nanos) {
    Sighting failed() {
      return new Sighting(record, paired, Optional.empty(), nanos);
    }
  }

  /**
   * Returns the name of a store in owner records. It lacks the URL's settings, which may be secret
   * or differ between machines, except for the endpoint.
   */
  public static String nameOf(String url) {
    return url.replaceFirst("\\?(?:(?:.*&)?(endpoint=[^&]*))?.*", "?$1").replaceFirst("\\?$", "");
  }

  public boolean exists() {
    return !name.isEmpty();
  }

  /**
   * Whether a record's owner has the same two stores as this node. A first store may also name no
   * partner, because the second may have been added since.
   */
  public boolean isNamedIn(OwnerRecord record) {
    return record.partners().containsValue(name) || (record.partners().isEmpty() && !isFirst);
  }
}
