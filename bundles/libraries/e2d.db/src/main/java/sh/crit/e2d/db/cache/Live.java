package sh.crit.e2d.db.cache;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;

/**
 * An in-memory copy of one row, such as an application's configuration. Changes in etcd reach the
 * copy within milliseconds. Thread-safe.
 *
 * @param <T> the row
 */
@ProviderType
public interface Live<T> extends Supplier<T>, AutoCloseable {
  /**
   * Returns the current row without a request to etcd. While etcd is unreachable, returns the last
   * known row.
   *
   * @throws E2dbException CLOSED
   */
  @Override
  T get();

  /**
   * Calls the listener with the current row, and again after each change. The listener should be
   * quick, because it delays the next change.
   */
  void onChange(Consumer<T> listener);

  /**
   * Returns how long ago the row was last known to match etcd: a few seconds, unless there is a
   * {@link #problem}.
   */
  Duration age();

  /** Returns a one-line reason why the row is not being updated; empty if all is well. */
  Optional<String> problem();

  /** Ends the watch. */
  @Override
  void close();
}
