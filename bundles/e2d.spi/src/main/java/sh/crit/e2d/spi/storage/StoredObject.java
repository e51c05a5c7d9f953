package sh.crit.e2d.spi.storage;

import java.time.Instant;
import java.util.Objects;

/**
 * The metadata of a stored object at the time of the request.
 *
 * @param name the name within its store
 * @param size the size in bytes
 * @param modified when the upload was completed, by the store's clock
 * @param version an opaque value that changes whenever the object changes
 */
public record StoredObject(String name, long size, Instant modified, String version) {
  public StoredObject {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(modified, "modified");
    Objects.requireNonNull(version, "version");
  }
}
