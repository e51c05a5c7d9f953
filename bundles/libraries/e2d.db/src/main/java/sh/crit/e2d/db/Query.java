package sh.crit.e2d.db;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.watch.Watch;

/**
 * Selects rows of a table. Immutable: each method that refines it returns another query. Nothing is
 * read before {@link #list} or another method that returns results.
 *
 * <p>Outside of a transaction, each call reads all rows at one revision of etcd, the newest one
 * when the call begins. Inside of one, it reads at the transaction's revision and includes the
 * transaction's own changes.
 *
 * @param <T> the row
 */
@ProviderType
public interface Query<T> {
  /** Keeps only rows that match this filter too. */
  Query<T> where(Filter<T> filter);

  /**
   * Sorts by a field, after the fields given before. Rows without a value come first, and rows with
   * equal values are in the order of their keys. Without any order, rows come in the order of the
   * index that is used, or of their keys.
   */
  <V> Query<T> orderBy(Property<T, V> field);

  /** Sorts by a field given by name; see {@link #orderBy(Property)}. */
  Query<T> orderBy(String field);

  /**
   * Reverses the order. With a limit or a page size, etcd first counts keys to find the end of the
   * range. With neither, or with a filter that no index covers, etcd sorts all rows again for each
   * batch, as {@link #explain} reports.
   */
  Query<T> reverse();

  /** Returns at most this many rows. */
  Query<T> limit(long rows);

  /** Skips this many rows. */
  Query<T> skip(long rows);

  /** Returns all rows as a list. */
  List<T> list();

  /** Returns the first row. */
  Optional<T> first();

  /**
   * Returns all rows as a stream, which reads them page by page unless they have to be sorted.
   * Inside of a transaction it reads them at once. The stream throws COMPACTED if it lasts longer
   * than etcd keeps old revisions, or if a restore reverts rows that it has read.
   */
  Stream<T> stream();

  /** Returns the number of rows, with skip and limit applied. */
  long count();

  /** Whether any row matches. */
  default boolean exists() {
    return limit(1).count() > 0;
  }

  /**
   * Returns the first page. {@link #skip} applies to it, {@link #limit} does not.
   *
   * @param size maximum number of rows
   */
  Page<T> page(int size);

  /**
   * Returns the next page of the same query, at the revision of the first page.
   *
   * @param token {@link Page#next}
   * @throws E2dbException BAD_CURSOR if the token belongs to another query, another version of e2db
   *     or, inside of a transaction, another transaction, or if a restore has changed the earlier
   *     pages; COMPACTED if etcd has compacted the revision: start again with the first page
   */
  Page<T> page(int size, String token);

  /**
   * Deletes the rows in one transaction.
   *
   * @return how many there were
   * @throws E2dbException TOO_LARGE if there are too many; see {@link E2dbTable#bulk}
   */
  long delete();

  /**
   * Watches the rows: first returns all that exist, then each transaction that changes one. The
   * query must have no order, skip or limit. Not available inside of a transaction. Nothing is read
   * before {@link Watch#next}.
   *
   * @throws E2dbException BAD_QUERY if it has an order or a limit
   */
  Watch<T> watch();

  /**
   * Continues a watch of the same query that has ended.
   *
   * @param after {@link Watch#revision}: later changes are returned, or all rows if etcd has
   *     compacted those changes
   */
  Watch<T> watch(long after);

  /**
   * Explains how the rows would be found. {@code or} needs an index for each side. A sort in memory
   * keeps only as many rows as {@link #skip} and {@link #limit} need.
   */
  Explanation explain();
}
