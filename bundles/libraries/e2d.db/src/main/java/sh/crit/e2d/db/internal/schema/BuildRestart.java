package sh.crit.e2d.db.internal.schema;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.db.internal.model.IndexModel;
import sh.crit.e2d.db.internal.model.TableModel;
import sh.crit.e2d.db.internal.txn.Attempt;
import sh.crit.e2d.db.internal.txn.OpenTable;

/**
 * Restarts the build of a unique constraint's index when an application that does not declare the
 * constraint writes a duplicate row, because a running build may already have passed that row.
 *
 * <p>The application adds a marker to the list of incomplete indexes in the table's description
 * (its schema in etcd). A marker is a string with the index name and a revision. No version of e2db
 * completes a build if that list has changed, and every version removes the marker together with
 * the index.
 *
 * <p>Changing the description makes all concurrent calls retry, so further duplicates do not change
 * it again until a build begins. A build announces that it has begun by replacing the marker. A
 * build by e2db 1.0.0 is only visible once it has recorded progress, after its first page of rows,
 * so a duplicate in that page always changes the description.
 */
public final class BuildRestart {
  private static final String DUPLICATE = " has a duplicate after revision ";
  private static final String BEGUN = " is rebuilt after revision ";
  private static final int FIRST_PAGE_OF_100 = 16;

  private BuildRestart() {}

  /**
   * Returns the description to write along with new duplicate rows; empty if no build can have
   * passed those rows yet.
   *
   * @param row the lowest key of the duplicate rows
   */
  public static Optional<ByteString> forDuplicates(
      Attempt attempt, OpenTable table, List<String> indexes, ByteString row) {
    KeyValue stored = attempt.peek(table, List.of(table.description())).get(0).orElseThrow();
    Description now = Description.decode(table.model().name(), stored.getValue());
    boolean idle =
        indexes.stream().allMatch(index -> hasDuplicate(now, index))
            && now.migrating().equals(Optional.of(""));
    return idle && isAfterFirstPage(attempt, table, row, stored.getModRevision())
        ? Optional.empty()
        : Optional.of(marked(now, indexes, DUPLICATE + stored.getModRevision()).encode());
  }

  /** Whether at least a full page of rows before this row has existed since the given revision. */
  private static boolean isAfterFirstPage(
      Attempt attempt, OpenTable table, ByteString row, long since) {
    RangeRequest.Builder before =
        RangeRequest.newBuilder()
            .setKey(table.rows())
            .setRangeEnd(table.row(row))
            .setKeysOnly(true)
            .setLimit(FIRST_PAGE_OF_100);
    return attempt.ranges(table, List.of(before)).get(0).getKvsList().stream()
            .filter(key -> key.getCreateRevision() <= since)
            .count()
        == FIRST_PAGE_OF_100;
  }

  /**
   * Returns the description with markers that announce a build of the model's indexes; empty if
   * none of those indexes has a marker for a duplicate.
   */
  static Optional<Description> announcement(Schemas.Stored at, TableModel model) {
    List<String> indexes =
        model.indexes().stream()
            .map(IndexModel::name)
            .filter(index -> hasDuplicate(at.description(), index))
            .toList();
    return indexes.isEmpty()
        ? Optional.empty()
        : Optional.of(marked(at.description(), indexes, BEGUN + at.revision()));
  }

  private static boolean hasDuplicate(Description now, String index) {
    return now.building().stream().anyMatch(name -> name.startsWith(index + DUPLICATE));
  }

  private static Description marked(Description now, List<String> indexes, String marker) {
    List<String> building = new ArrayList<>(now.building());
    building.removeIf(name -> isMarker(name) && indexes.contains(indexOf(name)));
    indexes.forEach(index -> building.add(index + marker));
    return now.with(building, now.dropping(), Optional.of(""));
  }

  /** Whether a name is a marker. A marker contains a space, and an index name never does. */
  static boolean isMarker(String name) {
    return name.contains(" ");
  }

  /**
   * Returns the name of the index that a marker refers to. Any other name is returned unchanged.
   */
  static String indexOf(String name) {
    return name.split(" ", 2)[0];
  }
}
