package sh.crit.e2d.db;

import java.util.List;

/**
 * Describes how a query is executed.
 *
 * @param indexes the indexes that are read, in the order of the filter's {@code or} branches; empty
 *     if the rows themselves are read
 * @param used the comparisons that limit which part of the index or the rows is read
 * @param examined the comparisons that are evaluated for each row that was read; empty for none
 * @param ranges how many ranges of keys are read
 * @param sorted whether the rows found are sorted in memory
 * @param everyRow whether the whole table is read
 * @param sortedByEtcd whether etcd loads and sorts the rest of a range for each batch that it
 *     sends, as it does when a range is read backwards without a known end
 */
public record Explanation(
    List<String> indexes,
    List<String> used,
    String examined,
    int ranges,
    boolean sorted,
    boolean everyRow,
    boolean sortedByEtcd) {
  /** Copies the lists. */
  public Explanation {
    indexes = List.copyOf(indexes);
    used = List.copyOf(used);
  }

  /** Describes a query for which etcd sorts nothing. */
  public Explanation(
      List<String> indexes,
      List<String> used,
      String examined,
      int ranges,
      boolean sorted,
      boolean everyRow) {
    this(indexes, used, examined, ranges, sorted, everyRow, false);
  }

  /** Returns the description as one line of text. */
  @Override
  public String toString() {
    String from =
        everyRow
            ? "every row"
            : indexes.isEmpty() ? "the primary key" : "index " + String.join(", ", indexes);
    return "reads "
        + from
        + (used.isEmpty() ? "" : " where " + String.join(" and ", used))
        + (examined.isEmpty() ? "" : ", examines each for " + examined)
        + (sorted ? ", sorts in memory" : "")
        + (sortedByEtcd ? ", has etcd sort all of it for each piece" : "");
  }
}
