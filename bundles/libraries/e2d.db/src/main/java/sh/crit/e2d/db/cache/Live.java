package sh.crit.e2d.db.cache;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;

/**
 * One row in memory that follows etcd within milliseconds, such as the configuration of an
 * application. Safe for use by several threads.
 *
 * @param <T> the row
 */
@ProviderType
public interface Live<T> extends Supplier<T>, AutoCloseable {
  /**
   * Returns the current row without a request. While etcd cannot be reached, it is the last known
   * one.
   *
   * @throws E2dbException CLOSED
   */
  @Override
  T get();

  /**
   * Calls the listener with the current row, and then with each later one. It should be quick, as
   * the next change waits for it.
   */
  void onChange(Consumer<T> listener);

  /**
   * Returns how long ago the row was last known to match etcd: a few seconds, unless there is a
   * {@link #problem}.
   */
  Duration age();

  /** Returns why the row is not kept up to date, one line; empty if it is. */
  Optional<String> problem();

  /** Ends the watch. */
  @Override
  void close();
}
