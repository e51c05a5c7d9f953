package sh.crit.e2d.db;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Writes many rows. Collects rows, and writes them in transactions that are as large as etcd
 * allows. Each transaction is atomic, all of them together are not. For one thread.
 *
 * @param <T> the row
 */
@ProviderType
public interface BulkWriter<T> extends AutoCloseable {
  /**
   * Adds a row; see {@link E2dbTable#insert}. The number that {@link Increment} gives it is not
   * returned.
   */
  void insert(T row);

  /** Writes a row; see {@link E2dbTable#upsert}. */
  void upsert(T row);

  /** Deletes a row if it exists. */
  void delete(Object... key);

  /**
   * Deletes all rows of a query.
   *
   * @return how many
   */
  long deleteAll(Query<T> query);

  /**
   * Writes the collected rows.
   *
   * @throws E2dbException as {@link E2dbTable} does. {@link #written} then returns how many rows
   *     were written; the others remain collected, except after OUTCOME_UNKNOWN: check which of
   *     them exist before you add them again
   */
  void flush();

  /** How many rows have been written or deleted so far. */
  long written();

  /** Calls {@link #flush}, unless its last call has failed. */
  @Override
  void close();
}
