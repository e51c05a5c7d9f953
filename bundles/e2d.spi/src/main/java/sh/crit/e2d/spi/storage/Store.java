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
  /** The name of the object that the store was opened with. */
  String newest();

  /** The URL of an object for display, without secrets. */
  String url(String name);

  /** The current object; empty if there is none. */
  Optional<StoredObject> find(String name) throws E2dException;

  /**
   * All complete objects with a prefix, in the order of their names. A listing is complete or
   * fails.
   *
   * @param prefix {@code ""} for all
   */
  List<StoredObject> list(String prefix) throws E2dException;

  /**
   * Reads an object.
   *
   * @param offset the position of the first byte, so that a broken download can be resumed
   * @return must be closed; ends after the object's last byte
   */
  InputStream read(String name, long offset) throws E2dException;

  /**
   * Begins to write an object, which becomes visible with {@link Upload#complete}. Until then an
   * existing object with that name stays unchanged.
   */
  Upload write(String name) throws E2dException;

  /**
   * Begins to write an object of a known size: for large objects some stores need a fixed size of
   * the parts, which has to be chosen before the first one is sent.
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
   * @throws E2dException NOT_FOUND if there is no {@code from}; PRECONDITION_FAILED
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
   * Returns access to replaced and deleted objects, without a request; empty if this kind of store
   * has none.
   */
  default Optional<OldVersions> oldVersions() {
    return Optional.empty();
  }

  /**
   * Returns further tests for {@code e2d snapshot check}, without a request; empty if there are
   * none.
   */
  default Optional<StoreDiagnostics> diagnostics() {
    return Optional.empty();
  }

  /**
   * Returns a link, such as a pre-signed URL, that reads the latest version of an existing object
   * for as long as possible. It lets etcd start sooner after an outage. e2d renews it every few
   * minutes.
   *
   * @return empty if this kind of store has no links
   */
  default Optional<ObjectLink> link(String name) throws E2dException {
    return Optional.empty();
  }

  /**
   * Reports each request to the server from now on, including parts, pages and retries.
   *
   * @param counter is called on any thread, and returns immediately
   * @return false if this store cannot report requests; then each of its operations counts as one
   *     request
   */
  default boolean countRequests(Runnable counter) {
    return false;
  }

  @Override
  void close();
}
