package sh.crit.e2d.db.watch;

/**
 * A change of one row as a query sees it: a row that starts to match counts as inserted, and a row
 * that stops matching counts as deleted.
 *
 * @param <T> the row
 */
public sealed interface Change<T> {
  /** Returns the row after the change, or the last state of a deleted row. */
  T row();

  /** A row that did not exist before. */
  record Inserted<T>(T row) implements Change<T> {}

  /** A row whose content has changed. */
  record Updated<T>(T before, T row) implements Change<T> {}

  /** A row that was deleted. */
  record Deleted<T>(T row) implements Change<T> {}
}
