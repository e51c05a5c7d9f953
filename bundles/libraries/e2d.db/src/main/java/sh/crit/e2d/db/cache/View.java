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
  /** Returns the revision of etcd whose state the rows have. */
  long revision();

  /** Returns the row with a primary key, whose values are given in the order of the fields. */
  Optional<T> get(Object... key);

  /**
   * Returns the rows of a query that are in the cache. Indexes, order, skip and limit work as in
   * etcd.
   *
   * @param query of the same table, created outside of transactions
   * @throws E2dbException BAD_QUERY if it belongs to another table
   */
  List<T> list(Query<T> query);

  /** Returns how many rows of a query are in the cache. */
  long count(Query<T> query);
}
