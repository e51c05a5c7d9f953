package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.Page;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.Row;
import sh.crit.e2d.db.internal.txn.Scope;

/**
 * Reads the pages of a query, all at the revision of the first page.
 *
 * <p>A restored cluster can reuse that revision for other data. A restore closes all connections,
 * so when a query continues on a new connection, the earlier pages are read again once and compared
 * with the hash in the page token.
 */
record PageReader<T>(
    OpenTable table, Scope scope, QuerySpec spec, int size, Function<Row, T> object) {
  Page<T> first() {
    List<Integer> connections = List.of(connection());
    return scope.read(table, reader -> read(reader, null, PagedRows.NONE, connections));
  }

  Page<T> after(Cursor last) {
    if (scope.transactional()) {
      return scope.read(
          table,
          reader -> {
            last.mustBeAt(reader.revision());
            return read(reader, placeOf(last, reader), last.rows(), last.connections());
          });
    }
    if (last.description() > table.state().revision()) {
      // The page token may come from an application that has seen a newer description of the table.
      // Read any key, which refreshes the description.
      scope.read(table, reader -> reader.keys(table, List.of(table.removals())));
    }
    return scope.readAt(table, last.revision(), reader -> readAndVerify(reader, last));
  }

  private Page<T> readAndVerify(Reader reader, Cursor last) {
    ByteString place = placeOf(last, reader);
    Page<T> page = read(reader, place, last.rows(), last.connectionsWith(connection()));
    // Check after reading the page, because only a read reveals that the connection has changed.
    if (!last.connections().contains(connection())) {
      Iterator<Execution.Placed> earlier =
          new Execution(table, spec, reader).upTo(place, last.rows().count()).iterator();
      PagedRows rows = PagedRows.NONE;
      while (earlier.hasNext()) {
        rows = rows.plus(earlier.next());
      }
      if (!rows.equals(last.rows())) {
        throw Cursor.bad("does not match the rows in etcd, for example after a restore", null);
      }
    }
    return page;
  }

  private Page<T> read(
      Reader reader, ByteString after, PagedRows earlier, List<Integer> connections) {
    long skip = after == null ? spec.skip() : 0;
    Iterator<Execution.Placed> found =
        new Execution(table, spec, reader).placed(after, size + 1L + skip).iterator();
    List<T> page = new ArrayList<>();
    PagedRows rows = earlier;
    ByteString place = after;
    while (page.size() < size && found.hasNext()) {
      Execution.Placed next = found.next();
      place = next.place();
      rows = rows.plus(next);
      if (rows.count() > skip) {
        page.add(object.apply(next.row()));
      }
    }
    if (!found.hasNext()) {
      return new Page<>(page, Optional.empty());
    }
    Cursor end =
        new Cursor(
            reader.revision(),
            reader.state(table).revision(),
            fingerprint(reader),
            rows,
            connections,
            table.codec().sealPlace(reader.state(table).writing(), place));
    return new Page<>(page, Optional.of(end.token()));
  }

  private int connection() {
    return scope.home().etcd().connection();
  }

  private int fingerprint(Reader reader) {
    BoundFilter condition = new Binder(table.model()).bind(spec.filter());
    String query = condition.identity() + " " + spec.order() + " " + spec.reverse();
    return table.codec().fingerprint(reader.state(table).writing(), query);
  }

  private ByteString placeOf(Cursor cursor, Reader reader) {
    cursor.mustBeOf(fingerprint(reader), reader.state(table).revision());
    try {
      return table.codec().openPlace(cursor.place());
    } catch (E2dbException e) {
      throw Cursor.bad("was changed", e);
    }
  }
}
