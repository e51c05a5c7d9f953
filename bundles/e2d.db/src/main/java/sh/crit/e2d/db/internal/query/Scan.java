package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.Row;

/** The rows of an access in the order of its keys, read page by page. */
final class Scan implements Iterator<Row> {
  private final OpenTable table;
  private final Reader reader;
  private final AccessPath access;
  private final RangeReader ahead;
  private final Deque<Row> page = new ArrayDeque<>();
  private final boolean onlyObjects;

  /**
   * Creates it.
   *
   * @param wanted how many rows will be read, as far as known
   * @param onlyObjects whether nobody asks the rows for their keys and documents
   */
  Scan(
      OpenTable table,
      Reader reader,
      AccessPath access,
      boolean reverse,
      long wanted,
      boolean onlyObjects) {
    this.onlyObjects = onlyObjects;
    this.table = table;
    this.reader = reader;
    this.access = access;
    this.ahead = new RangeReader(table, reader, access, reverse, wanted);
  }

  /** Whether the index cannot be used. */
  boolean hasGaps() {
    return ahead.hasGaps();
  }

  @Override
  public boolean hasNext() {
    while (page.isEmpty() && ahead.hasNext()) {
      take(ahead.next());
    }
    return !page.isEmpty();
  }

  @Override
  public Row next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return page.pop();
  }

  /** Returns the objects of the next rows. */
  List<Object> objects(long most) {
    List<Object> objects = new ArrayList<>();
    while (objects.size() < most && hasNext()) {
      objects.add(page.pop().object(table.codec()));
    }
    return Collections.unmodifiableList(objects);
  }

  private void take(List<KeyValue> found) {
    if (access.index().filter(index -> index.holds() == Index.Holds.KEY).isPresent()) {
      fetch(found);
      return;
    }
    long bytes = 0;
    for (KeyValue entry : found) {
      bytes += entry.getValue().size();
    }
    table.sawRows(bytes, found.size());
    rows(found, found);
  }

  /** Adds rows, with the keys of some entries as their places, and the values of others. */
  private void rows(List<KeyValue> places, List<KeyValue> values) {
    List<Object> objects = onlyObjects ? table.codec().directly(values) : List.of();
    int done = objects.size();
    for (int i = 0; i < done; i++) {
      page.add(Row.made(places.get(i).getKey(), objects.get(i)));
    }
    if (done < values.size()) {
      documents(
          places.stream().skip(done).map(KeyValue::getKey).toList(),
          values.stream().skip(done).map(KeyValue::getValue).toList());
    }
  }

  private void documents(List<ByteString> places, List<ByteString> values) {
    List<Map<String, Object>> documents = table.codec().decodeAll(places, values);
    for (int i = 0; i < documents.size(); i++) {
      page.add(row(places.get(i), documents.get(i)));
    }
  }

  private Row row(ByteString place, Map<String, Object> document) {
    if (access.index().isEmpty()) {
      ByteString key = place.substring(table.rows().size());
      table.codec().mustBeOf(key, document);
      return Row.of(key, place, document);
    }
    Row row = Row.of(table.model(), place, document);
    if (table.codec().seals() && access.place(table, secret(), row.key(), document).isEmpty()) {
      throw new E2dbException(
          Reason.BAD_DATA,
          table.model().name(),
          "index "
              + access.name()
              + " has the row "
              + row.key().toStringUtf8()
              + " at a wrong position; call E2db.reindex");
    }
    return row;
  }

  private String secret() {
    return reader.state(table).reading();
  }

  private void fetch(List<KeyValue> entries) {
    List<RangeResponse> rows =
        reader.keys(table, entries.stream().map(kv -> table.row(kv.getValue())).toList());
    List<KeyValue> places = new ArrayList<>();
    List<KeyValue> values = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      if (rows.get(i).getKvsCount() > 0) {
        places.add(entries.get(i));
        values.add(rows.get(i).getKvs(0));
      }
    }
    rows(places, values);
  }
}
