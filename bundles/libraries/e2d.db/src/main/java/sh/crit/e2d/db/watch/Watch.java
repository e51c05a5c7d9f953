package sh.crit.e2d.db.watch;

import java.time.Duration;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;

/**
 * Returns the changes of a query's rows, from {@link sh.crit.e2d.db.Query#watch()}. Each
 * transaction is delivered completely, once, and in order. Not thread-safe, except for {@link
 * #close}.
 *
 * <p>After a broken connection the watch resumes where it stopped. If etcd has compacted the missed
 * changes, the next result is a {@link Changes#reset}. At most one response from etcd is read
 * ahead, so a slow reader needs no extra memory.
 *
 * @param <T> the row
 */
@ProviderType
public interface Watch<T> extends AutoCloseable {
  /**
   * Waits for the next changes. The call may exceed the timeout by a second if no member answers,
   * and by the time needed to read the rows of a reset.
   *
   * @return empty if there were none in time, or no member of etcd could be reached
   * @throws E2dbException CLOSED; REFUSED; SCHEMA_DIFFERS if a newer model has written a row
   */
  Optional<Changes<T>> next(Duration timeout);

  /**
   * Returns the revision up to which all changes have been returned. {@link
   * sh.crit.e2d.db.Query#watch(long)} can continue from here, also in another process. It is 0
   * before the first changes. It also grows while nothing changes, but only about every ten
   * minutes, depending on etcd's settings.
   */
  long revision();

  @Override
  void close();
}
