package sh.crit.e2d.db.internal.watch;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.Event.EventType;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import java.util.List;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Pages;

/**
 * The last change of a table that a watch has seen. A watch that has never read all rows uses it to
 * detect a restore, because a restore that undoes any change also undoes the last change.
 */
public final class LastChange {
  private final Etcd etcd;
  private final OpenTable table;
  private Revision last;

  public LastChange(Etcd etcd, OpenTable table, long after) {
    this.etcd = etcd;
    this.table = table;
    this.last = new Revision(after, List.of());
  }

  /** Records a revision, if it has changes. */
  public void advance(Revision next) {
    last = next.events().isEmpty() ? last : next;
  }

  /**
   * Whether the recorded change is the table's last in etcd at a revision (0 for the current one).
   */
  public boolean isLastAt(long revision) {
    return last.events().stream().allMatch(event -> isStored(event, revision))
        && (revision == last.number()
            || (isUnchanged(KeyRange.of(table.removals()), revision)
                && isUnchanged(OpenTable.below(table.rows()), revision)));
  }

  private boolean isStored(Event event, long revision) {
    KeyValue row = event.getKv();
    return etcd.range(RangeRequest.newBuilder().setKey(row.getKey()).setRevision(revision).build())
        .getKvsList()
        .equals(event.getType() == EventType.PUT ? List.of(row) : List.of());
  }

  private boolean isUnchanged(KeyRange range, long revision) {
    return Pages.walk(etcd, range, revision, true, this::countNewer) == 0;
  }

  private long countNewer(List<KeyValue> keys) {
    return keys.stream().filter(key -> key.getModRevision() > last.number()).count();
  }
}
