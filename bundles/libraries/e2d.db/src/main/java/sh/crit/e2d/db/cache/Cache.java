package sh.crit.e2d.db.cache;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;

/**
 * An in-memory copy of a table's rows, which is updated with a short delay. Reads send no request
 * to etcd. While etcd is unreachable, they return the rows as of the last {@link #revision}.
 * Thread-safe.
 *
 * @param <T> the row
 */
@ProviderType
public interface Cache<T> extends View<T>, AutoCloseable {
  /**
   * Runs several reads at one revision. The cache applies no changes meanwhile, so the work should
   * be short.
   */
  <R> R read(Function<View<T>, R> work);

  /**
   * Waits until the cache has reached the given revision. Pass the result of {@link
   * sh.crit.e2d.db.E2db#revision} to make later reads see everything that was written before that
   * call.
   *
   * @return false if the timeout expired first
   * @throws E2dbException CLOSED, UNAVAILABLE
   */
  boolean awaitRevision(long revision, Duration timeout);

  /**
   * Returns how long ago the rows were last known to match etcd: a few seconds, unless there is a
   * {@link #problem}.
   */
  Duration age();

  /** Returns a one-line reason why the rows are not being updated; empty if all is well. */
  Optional<String> problem();

  /** Discards the rows and ends the watch. */
  @Override
  void close();
}
