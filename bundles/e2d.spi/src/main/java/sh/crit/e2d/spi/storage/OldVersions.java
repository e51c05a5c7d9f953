package sh.crit.e2d.spi.storage;

import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;

/**
 * The old versions that a store keeps of replaced or deleted objects. e2d uses them to read the
 * store as it was at a given time.
 *
 * <p>Lifecycle, threading, errors and cancellation are those of its {@link Store}.
 */
@ConsumerType
public interface OldVersions {
  /**
   * One version of an object.
   *
   * @param name the object's name, as in {@link Store}
   * @param id distinguishes this version from the object's other versions
   * @param time when the version was written or its upload began, by the store's clock
   * @param deletion whether the version is a delete marker
   */
  record Version(String name, String id, Instant time, long size, boolean deletion) {}

  /**
   * How long a store keeps old versions.
   *
   * @param age the minimum time for which a version of a backup is kept after it was replaced;
   *     empty if it is kept forever
   * @param removesMarkers whether the store removes a delete marker once no older version is left
   */
  record Retention(Optional<Duration> age, boolean removesMarkers) {}

  /** The outcome of an attempt to delete a version permanently. */
  enum Erasure {
    /** The store keeps no versions of newly written objects. */
    UNVERSIONED,
    ERASED,
    REFUSED,
    /**
     * The deletion is refused, but the server is known to give a writer other ways to destroy
     * versions.
     */
    UNRELIABLE
  }

  /**
   * Passes all versions of the objects with a prefix to the consumer, including the current ones.
   * Do not collect them in memory, because there may be millions. The versions of one object must
   * be adjacent. If two versions have the same timestamp, the one written later must come first.
   */
  void list(String prefix, Consumer<Version> each) throws E2dException;

  /** Reads a version other than a delete marker, as {@link Store#read} does. */
  InputStream read(Version version, long offset) throws E2dException;

  /** Returns the store's retention settings; empty if the store has never kept versions. */
  Optional<Retention> retention() throws E2dException;

  /**
   * Tests whether versions can be deleted permanently, by trying it on the current version of an
   * object that was written only for this purpose.
   */
  Erasure erase(String name) throws E2dException;
}
