package sh.crit.e2d.db;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.cache.Live;

/**
 * A table. If it comes from {@link E2db#table}, each call is a transaction of its own, and it is
 * safe for use by several threads. If it comes from {@link Transaction#in}, all calls are part of
 * that transaction.
 *
 * @param <T> the row
 */
@ProviderType
public interface E2dbTable<T> {
  /** Returns the name of the table. */
  String name();

  /**
   * Adds a row.
   *
   * @return the row, with its generated number if it has one. An instance of a class is returned
   *     itself, and a record as a new object
   * @throws E2dbException DUPLICATE_KEY, NOT_UNIQUE, BAD_VALUE
   */
  T insert(T row);

  /**
   * Replaces the row with the same key.
   *
   * @throws E2dbException NOT_FOUND, NOT_UNIQUE, BAD_VALUE; CONFLICT if the row has a {@link
   *     Version} and was changed since it was read
   */
  T update(T row);

  /**
   * Changes a row by applying a function to it. The function is called again if the row changes
   * concurrently, so that no change is lost. The function's writes to other rows are committed
   * atomically with the change.
   *
   * @param key the value of the primary key; for a composite key the list of its values
   * @return the new row
   * @throws E2dbException NOT_FOUND, NOT_UNIQUE, BAD_VALUE
   */
  T update(Object key, UnaryOperator<T> change);

  /**
   * Adds a row, or replaces the one with the same key.
   *
   * @throws E2dbException NOT_UNIQUE, BAD_VALUE
   */
  T upsert(T row);

  /**
   * Adds a row unless one with its key exists. If several callers do so at once, one of them adds
   * its row, and all get that row.
   *
   * @return the row that exists now
   * @throws E2dbException NOT_UNIQUE, BAD_VALUE
   */
  T getOrInsert(T row);

  /** Returns the row with the given primary key. Pass the values in the order of the key fields. */
  Optional<T> get(Object... key);

  /** Returns the first row with this value. */
  <V> Optional<T> findOne(Property<T, V> field, V value);

  /** Returns all rows with this value. */
  <V> List<T> find(Property<T, V> field, V value);

  /** Returns a query for the rows that match a filter. */
  Query<T> where(Filter<T> filter);

  /** Returns a query for all rows, which can be refined. */
  Query<T> query();

  /** Returns all rows as a list, in the order of their keys. */
  List<T> all();

  /** Returns the number of rows. */
  long count();

  /** Deletes the row with a primary key; returns false if there is none. */
  boolean delete(Object... key);

  /** Deletes all rows with this value in one transaction; returns their number. */
  <V> long deleteBy(Property<T, V> field, V value);

  /**
   * Deletes all rows, and returns their number. Outside of a transaction it uses as many
   * transactions as it needs. The {@link Increment} counter is not reset.
   */
  long deleteAll();

  /**
   * Deletes the table with its rows, as {@link E2db#drop} does. This object stays usable: its next
   * use creates the table again.
   *
   * @return whether the table existed
   * @throws E2dbException BAD_QUERY inside a transaction; SCHEMA_DIFFERS if the table's model in
   *     etcd has changed since the table was opened
   */
  boolean drop();

  /** Keeps all rows in memory and up to date; see {@link #cache(Filter)}. */
  default Cache<T> cache() {
    return cache(Filter.and());
  }

  /**
   * Keeps the rows that match a filter in memory and up to date. Reads them before it returns. Not
   * available inside of a transaction.
   *
   * @throws E2dbException BAD_QUERY
   */
  Cache<T> cache(Filter<T> filter);

  /**
   * Keeps one row in memory and up to date, for example as live configuration. Reads the row before
   * returning. Not available inside a transaction.
   *
   * @param otherwise the default while the row does not exist; its primary key selects the row
   * @throws E2dbException BAD_QUERY, BAD_VALUE
   */
  Live<T> live(T otherwise);

  /**
   * Imports the rows of a table that the Go version of e2db has written, replacing existing rows
   * with the same key. Field names are matched ignoring case and {@code _}. {@link Increment}
   * continues after the Go table's last number. The Go table is not changed. Not available inside a
   * transaction.
   *
   * @return the number of imported rows
   * @throws E2dbException NOT_FOUND, BAD_DATA, BAD_VALUE, WRONG_SECRET, NOT_UNIQUE
   */
  long importFrom(GoTable source);

  /**
   * Creates a writer for many rows, which uses several transactions. Not available inside of a
   * transaction.
   *
   * @throws E2dbException BAD_QUERY inside of one
   */
  BulkWriter<T> bulk();
}
