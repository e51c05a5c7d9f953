package sh.crit.e2d.db.internal.schema;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Tracks which rows have a value in one field. Not thread-safe. */
final class FieldUsage {
  /** The number of consecutive new rows that may lack a field by chance. */
  private static final int CHANCE = 2;

  private final SortedMap<Long, Boolean> byCreateRevision = new TreeMap<>();
  private boolean missing;

  /** Adds a row. The list has one element for each object in the row that can hold the field. */
  void add(long createRevision, List<Boolean> present) {
    present.forEach(one -> byCreateRevision.merge(createRevision, one, Boolean::logicalOr));
    missing |= present.contains(false);
  }

  boolean isMissingInSomeRow() {
    return missing;
  }

  /**
   * Whether applications still seem to write the field. A removed field stays in the description
   * and in old rows, so the only sign of its removal is that more consecutive new rows lack it than
   * ever before.
   */
  boolean isStillWritten() {
    int longestGap = CHANCE;
    int gap = 0;
    for (boolean present : byCreateRevision.values()) {
      if (present) {
        longestGap = Math.max(longestGap, gap);
        gap = 0;
      } else {
        gap++;
      }
    }
    return byCreateRevision.containsValue(true) && gap <= longestGap;
  }
}
