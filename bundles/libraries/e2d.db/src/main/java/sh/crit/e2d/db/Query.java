package sh.crit.e2d.db;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.watch.Watch;

/**
 * Selects rows of a table. A query is immutable: each method that refines it returns a new query.
 * Nothing is read until {@link #list} or another method that returns results is called.
 *
 * <p>Outside a transaction, each call reads all rows at the etcd revision that is current when the
 * call begins. Inside a transaction, it reads at the transaction's revision and sees the
 * transaction's own changes.
 *
 * @param <T> the row
 */
@ProviderType
public interface Query<T> {
  /** Keeps only rows that match this filter too. */
  Query<T> where(Filter<T> filter);

  /**
   * Sorts by a field; fields from earlier calls take precedence. Rows without a value come first,
   * and rows with equal values are ordered by primary key. A query without {@code orderBy} returns
   * rows in the order of the index that it uses, or else of their primary keys.
   */
  <V> Query<T> orderBy(Property<T, V> field);

  /** Sorts by a field given by name; see {@link #orderBy(Property)}. */
  Query<T> orderBy(String field);

  /**
   * Reverses the order. If the query has a limit or a page size, etcd first counts keys to find the
   * end of the range. If it has neither, or has a filter that no index covers, etcd sorts all rows
   * again for each batch that it sends; {@link #explain} reports this.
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
   * Returns all rows as a stream. The rows are read page by page, except inside a transaction or if
   * they must be sorted in memory. The stream throws COMPACTED if etcd compacts the revision that
   * is being read, or if a restore reverts rows that the stream has read.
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
   * @param token the previous page's {@link Page#next}
   * @throws E2dbException BAD_CURSOR if a restore has changed the earlier pages, or if the token
   *     belongs to another query, another version of e2db or (inside a transaction) another
   *     transaction; COMPACTED if etcd has compacted the revision: start again with the first page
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
   * Watches the matching rows. The watch first returns all existing rows, and then the changes of
   * each transaction that affects them. The query must have no order, skip or limit. Not available
   * inside a transaction. Nothing is read before {@link Watch#next}.
   *
   * @throws E2dbException BAD_QUERY if the query has an order or a limit
   */
  Watch<T> watch();

  /**
   * Resumes an earlier watch of the same query. Returns the changes since that watch, or all rows
   * if etcd has compacted those changes.
   *
   * @param after the last {@link Watch#revision} of the earlier watch
   */
  Watch<T> watch(long after);

  /**
   * Explains how the query would be executed. An {@code or} filter can use indexes only if each of
   * its branches has one. A sort in memory keeps only as many rows as {@link #skip} and {@link
   * #limit} need.
   */
  Explanation explain();
}
