package sh.crit.e2d.db.watch;

import java.time.Duration;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;

/**
 * A watch on the rows of a query, created by {@link sh.crit.e2d.db.Query#watch()}. Each transaction
 * is delivered completely, once, and in order. Not thread-safe, except for {@link #close}.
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
   * Waits for the next changes. The call may exceed the timeout by a second if no etcd member
   * answers, and by the time needed to read the rows of a reset.
   *
   * @return empty if no changes arrived in time, or no etcd member could be reached
   * @throws E2dbException CLOSED; REFUSED; SCHEMA_DIFFERS if an application with a newer model has
   *     written a row
   */
  Optional<Changes<T>> next(Duration timeout);

  /**
   * Returns the revision up to which all changes have been returned, or 0 before the first changes.
   * {@link sh.crit.e2d.db.Query#watch(long)} can resume from this revision, even in another
   * process. While no row changes, the revision still advances, but only about every ten minutes,
   * depending on etcd's settings.
   */
  long revision();

  @Override
  void close();
}
