package sh.crit.e2d.db.cache;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;

/**
 * Rows in memory that follow the table with a short delay. Reads send no request. While etcd cannot
 * be reached, they return the state of the last {@link #revision}. Safe for use by several threads.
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
   * Waits until the rows have the state of this revision or a later one. With the result of {@link
   * sh.crit.e2d.db.E2db#revision}, later reads see everything that was written before that call.
   *
   * @return false if that took longer
   * @throws E2dbException CLOSED, UNAVAILABLE
   */
  boolean awaitRevision(long revision, Duration timeout);

  /**
   * Returns how long ago the rows were last known to match etcd: a few seconds, unless there is a
   * {@link #problem}.
   */
  Duration age();

  /** Returns why the rows are not kept up to date, one line; empty if they are. */
  Optional<String> problem();

  /** Discards the rows and ends the watch. */
  @Override
  void close();
}
