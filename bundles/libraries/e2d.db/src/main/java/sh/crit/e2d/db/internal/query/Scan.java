package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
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

/**
 * Iterates over the rows in the key ranges of a table or index, reading them page by page in key
 * order.
 */
final class Scan implements Iterator<Row> {
  private final OpenTable table;
  private final Reader reader;
  private final AccessPath access;
  private final RangeReader ahead;
  private final Deque<Row> page = new ArrayDeque<>();

  /**
   * Creates a scan.
   *
   * @param wanted the number of rows that the caller expects to read; Long.MAX_VALUE if unknown
   */
  Scan(OpenTable table, Reader reader, AccessPath access, boolean reverse, long wanted) {
    this.table = table;
    this.reader = reader;
    this.access = access;
    this.ahead = new RangeReader(table, reader, access, reverse, wanted);
  }

  /** Whether the index misplaces or omits rows, and so cannot be used. */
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

  private void take(List<KeyValue> found) {
    if (access.index().filter(index -> index.holds() == Index.Holds.KEY).isPresent()) {
      fetch(found);
      return;
    }
    List<ByteString> values = found.stream().map(KeyValue::getValue).toList();
    table.sawRows(values.stream().mapToLong(ByteString::size).sum(), found.size());
    rows(found.stream().map(KeyValue::getKey).toList(), values);
  }

  private void rows(List<ByteString> places, List<ByteString> values) {
    List<Map<String, Object>> documents = table.codec().decodeAll(places, values);
    for (int i = 0; i < documents.size(); i++) {
      page.add(row(places.get(i), values.get(i), documents.get(i)));
    }
  }

  private Row row(ByteString place, ByteString stored, Map<String, Object> document) {
    if (access.index().isEmpty()) {
      ByteString key = place.substring(table.rows().size());
      table.codec().mustBeOf(key, document);
      return Row.of(key, place, stored, document);
    }
    Row row = Row.of(table.model(), place, stored, document);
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
    List<ByteString> places = new ArrayList<>();
    List<ByteString> values = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      if (rows.get(i).getKvsCount() > 0) {
        places.add(entries.get(i).getKey());
        values.add(rows.get(i).getKvs(0).getValue());
      }
    }
    rows(places, values);
  }
}
