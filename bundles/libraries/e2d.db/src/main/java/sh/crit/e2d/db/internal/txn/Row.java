package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import java.util.Map;
import sh.crit.e2d.db.internal.model.TableModel;

/** A row as it was read. Not thread-safe. */
public final class Row {
  private final TableModel model;
  private final ByteString place;
  private final ByteString stored;
  private final Map<String, Object> document;
  private ByteString key;

  private Row(
      TableModel model,
      ByteString key,
      ByteString place,
      ByteString stored,
      Map<String, Object> document) {
    this.model = model;
    this.key = key;
    this.place = place;
    this.stored = stored;
    this.document = document;
  }

  /**
   * Creates a row with a known key.
   *
   * @param place see {@link #place}
   */
  public static Row of(
      ByteString key, ByteString place, ByteString stored, Map<String, Object> document) {
    return new Row(null, key, place, stored, document);
  }

  /** Creates a row whose key is computed from the document when it is needed, which is rare. */
  public static Row of(
      TableModel model, ByteString place, ByteString stored, Map<String, Object> document) {
    return new Row(model, null, place, stored, document);
  }

  /** Returns the row's key without the table's row prefix. */
  public ByteString key() {
    if (key == null) {
      key = model.keyOf(document);
    }
    return key;
  }

  /**
   * Returns the etcd key that was read, which belongs to the row itself or to an index entry. This
   * key is the row's position in the scan.
   */
  public ByteString place() {
    return place;
  }

  /** Returns the row's fields in their stored form. */
  public Map<String, Object> document() {
    return document;
  }

  /** Returns the row's value in etcd; empty for a row that is not committed yet. */
  public ByteString stored() {
    return stored;
  }
}
