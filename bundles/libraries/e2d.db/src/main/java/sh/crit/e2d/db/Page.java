package sh.crit.e2d.db;

import java.util.List;
import java.util.Optional;

/**
 * Some rows of a query.
 *
 * @param next the token for the next page, empty after the last one; a text that may be passed to
 *     another process
 */
public record Page<T>(List<T> rows, Optional<String> next) {
  /** Copies the list. */
  public Page {
    rows = List.copyOf(rows);
  }
}
