package sh.crit.e2d.db.watch;

import java.util.List;

/**
 * The changes of one transaction to the rows of a query, or all rows after a reset.
 *
 * @param revision etcd's revision, which is the same for all tables that the transaction wrote
 * @param reset whether the caller must discard all rows that it has received so far. The list then
 *     contains all rows at this revision, as insertions
 * @param list the changes, in key order
 * @param <T> the row
 */
public record Changes<T>(long revision, boolean reset, List<Change<T>> list) {
  /** Copies the list. */
  public Changes {
    list = List.copyOf(list);
  }
}
