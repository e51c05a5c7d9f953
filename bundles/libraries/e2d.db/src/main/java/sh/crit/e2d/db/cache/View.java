package sh.crit.e2d.db.cache;

import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.Query;

/**
 * Rows in memory, as of one revision. Each call returns new objects, except that an immutable
 * record may be returned again.
 *
 * @param <T> the row
 */
@ProviderType
public interface View<T> {
  /** Returns the etcd revision that the rows reflect. */
  long revision();

  /** Returns the row with the given primary key. Pass the values in the order of the key fields. */
  Optional<T> get(Object... key);

  /**
   * Returns the cached rows that match a query. Indexes, order, skip and limit work as they do when
   * the query reads from etcd.
   *
   * @param query a query of the same table, created outside any transaction
   * @throws E2dbException BAD_QUERY if the query belongs to another table
   */
  List<T> list(Query<T> query);

  /** Returns how many rows of a query are in the cache. */
  long count(Query<T> query);
}
