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
   * One state of an object.
   *
   * @param name as in {@link Store}
   * @param id distinguishes it from the other versions with that name
   * @param time when it was written or its upload began, by the store's clock
   * @param deletion whether it only marks that the object was deleted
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
   * Lists all versions of the objects with a prefix, including the current ones. Do not collect
   * them, because there may be millions. The versions of one object must be adjacent. If two have
   * the same time, the later one comes first.
   */
  void list(String prefix, Consumer<Version> each) throws E2dException;

  /** Reads a version other than a delete marker, as {@link Store#read} does. */
  InputStream read(Version version, long offset) throws E2dException;

  /** Returns the store's settings; empty if it has never kept versions. */
  Optional<Retention> retention() throws E2dException;

  /** Tries to delete the current version of an object that was written only for this test. */
  Erasure erase(String name) throws E2dException;
}
