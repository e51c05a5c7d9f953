package sh.crit.e2d.db.internal.schema;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Tracks which rows have a value in one field. Not thread-safe. */
final class FieldUsage {
  /** This many consecutive rows may lack a field without indicating that it was removed. */
  private static final int CHANCE = 2;

  private final SortedMap<Long, Boolean> byCreateRevision = new TreeMap<>();
  private boolean missing;

  /**
   * Adds a row.
   *
   * @param present whether the field has a value, for each object in the row that can hold the
   *     field
   */
  void add(long createRevision, List<Boolean> present) {
    present.forEach(one -> byCreateRevision.merge(createRevision, one, Boolean::logicalOr));
    missing |= present.contains(false);
  }

  boolean isMissingInSomeRow() {
    return missing;
  }

  /**
   * Whether applications still seem to write the field. A field that was removed from the model
   * stays in the table's description and in old rows. So the only sign of its removal is that the
   * newest rows lack it, and that this gap is longer than any earlier gap.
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
