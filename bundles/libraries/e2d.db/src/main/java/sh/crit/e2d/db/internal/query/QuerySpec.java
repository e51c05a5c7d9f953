package sh.crit.e2d.db.internal.query;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.db.Filter;

/**
 * The definition of a query.
 *
 * @param order the names of the fields to sort by
 * @param limit the maximum number of rows; negative for no limit
 */
public record QuerySpec(
    Filter<?> filter, List<String> order, boolean reverse, long skip, long limit) {
  /** The query that returns every row. */
  public static final QuerySpec ALL = new QuerySpec(Filter.and(), List.of(), false, 0, -1);

  public QuerySpec {
    order = List.copyOf(order);
  }

  QuerySpec filter(Filter<?> other) {
    return new QuerySpec(other, order, reverse, skip, limit);
  }

  QuerySpec order(String field) {
    List<String> all = new ArrayList<>(order);
    all.add(field);
    return new QuerySpec(filter, all, reverse, skip, limit);
  }

  QuerySpec reversed() {
    return new QuerySpec(filter, order, !reverse, skip, limit);
  }

  QuerySpec skip(long rows) {
    return new QuerySpec(filter, order, reverse, rows, limit);
  }

  QuerySpec limit(long rows) {
    return new QuerySpec(filter, order, reverse, skip, rows);
  }

  /**
   * Returns how many rows must be found, including the skipped ones, or the maximum long value if
   * there is no limit.
   */
  long wanted() {
    return limit < 0 ? Long.MAX_VALUE : Math.min(Long.MAX_VALUE - skip, limit) + skip;
  }
}
