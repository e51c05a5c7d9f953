package sh.crit.e2d.db;

import java.util.List;
import java.util.Optional;

/**
 * One page of a query's result.
 *
 * @param next the token for the next page, which may be passed to another process; empty on the
 *     last page
 */
public record Page<T>(List<T> rows, Optional<String> next) {
  /** Copies the list. */
  public Page {
    rows = List.copyOf(rows);
  }
}
