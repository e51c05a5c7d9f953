package sh.crit.e2d.spi.storage;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;

/**
 * A store of named objects, each of which is either complete or absent. A name is one or more
 * segments separated by single slashes, relative to the folder of the URL that was opened. A
 * segment consists of letters, digits and {@code -_.}, and does not begin with a dot.
 *
 * <p><b>Lifecycle.</b> Open until {@link #close}, which aborts unfinished uploads.
 * <b>Threading.</b> Safe for several threads. <b>Errors.</b> {@link E2dException}: NOT_FOUND for a
 * missing object; STORAGE_UNUSABLE for problems that somebody must solve (forbidden, no bucket, no
 * space); UNREACHABLE for temporary problems, after the store's own retries. If a stream breaks, it
 * throws an {@link IOException} and never ends early. Each message begins with the object's URL.
 * <b>Cancellation.</b> A call fails if there is no progress for some time, or if its thread is
 * interrupted; the total time is not limited.
 */
@ConsumerType
public interface Store extends AutoCloseable {
  /**
   * The name of the object in the URL that the store was opened with. It holds the newest backup.
   */
  String newest();

  /** The URL of an object for display, without secrets. */
  String url(String name);

  /** Returns the current metadata of an object; empty if the object does not exist. */
  Optional<StoredObject> find(String name) throws E2dException;

  /**
   * Lists all complete objects with a prefix, sorted by name. Throws rather than returning a
   * partial list.
   *
   * @param prefix the prefix of the names; {@code ""} for all objects
   */
  List<StoredObject> list(String prefix) throws E2dException;

  /**
   * Reads an object.
   *
   * @param offset the position of the first byte, so that a broken download can be resumed
   * @return a stream that ends after the object's last byte, and that the caller must close
   */
  InputStream read(String name, long offset) throws E2dException;

  /**
   * Begins to write an object, which becomes visible with {@link Upload#complete}. Until then an
   * existing object with that name stays unchanged.
   */
  Upload write(String name) throws E2dException;

  /**
   * Begins to write an object whose approximate size is known. Some stores need the size to choose
   * a fixed part size for a large object before the first part is sent.
   *
   * @param expectedBytes the approximate size, 0 if it is not known
   */
  default Upload write(String name, long expectedBytes) throws E2dException {
    return write(name);
  }

  /**
   * Copies an object within the store, if possible without transferring its content to this
   * process.
   *
   * @param condition must hold for {@code to} when the copy becomes visible
   * @throws E2dException NOT_FOUND if {@code from} does not exist; PRECONDITION_FAILED if the
   *     condition does not hold
   */
  StoredObject copy(String from, String to, Condition condition) throws E2dException;

  /** Deletes an object, if it exists. */
  void delete(String name) throws E2dException;

  /**
   * Whether an empty store was ever written to, as far as the store can find out. If so, it has
   * lost its backups or is not mounted, and e2d does not bootstrap an empty cluster.
   */
  default boolean wasUsed() {
    return false;
  }

  /**
   * Returns access to replaced and deleted objects; empty if this kind of store keeps none. Sends
   * no request.
   */
  default Optional<OldVersions> oldVersions() {
    return Optional.empty();
  }

  /**
   * Returns additional tests for {@code e2d snapshot check}, if there are any. Sends no request.
   */
  default Optional<StoreDiagnostics> diagnostics() {
    return Optional.empty();
  }

  /**
   * Returns a link, such as a pre-signed URL, to the latest version of an existing object. The link
   * should stay valid for as long as possible. It lets etcd start sooner after an outage, and e2d
   * renews it every few minutes.
   *
   * @return empty if this kind of store has no links
   */
  default Optional<ObjectLink> link(String name) throws E2dException {
    return Optional.empty();
  }

  /**
   * Runs the callback for each request to the server from now on, including upload parts, listing
   * pages and retries.
   *
   * @param counter the callback, which may be called on any thread and returns immediately
   * @return false if this store cannot report requests; then each of its operations counts as one
   *     request
   */
  default boolean countRequests(Runnable counter) {
    return false;
  }

  @Override
  void close();
}
