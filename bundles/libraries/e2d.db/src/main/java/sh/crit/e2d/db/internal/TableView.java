package sh.crit.e2d.db.internal;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import sh.crit.e2d.db.BulkWriter;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.GoTable;
import sh.crit.e2d.db.Property;
import sh.crit.e2d.db.Query;
import sh.crit.e2d.db.Transaction;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.cache.Live;
import sh.crit.e2d.db.internal.cache.LiveRow;
import sh.crit.e2d.db.internal.cache.TableCache;
import sh.crit.e2d.db.internal.go.GoImport;
import sh.crit.e2d.db.internal.query.QuerySpec;
import sh.crit.e2d.db.internal.query.TableQuery;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.Scope;

/** A handle for a table. Its scope determines which transaction the calls run in. */
final class TableView<T> implements E2dbTable<T> {
  private final OpenTable table;
  private final Class<T> type;
  private final Scope scope;
  private final TableAdmin whole;

  TableView(OpenTable table, Class<T> type, Scope scope, TableAdmin whole) {
    this.table = table;
    this.type = type;
    this.scope = scope;
    this.whole = whole;
  }

  /**
   * Casts a table to this class, and checks that it belongs to the same database as {@code home}. A
   * table from another database would write to the wrong rows.
   */
  static <T> TableView<T> of(String method, E2dbTable<T> table, Scope home) {
    TableView<T> view =
        (TableView<T>) ArgumentChecks.notNullInQuery(table, method, "a table of this database");
    if (!view.scope.home().equals(home)) {
      throw new E2dbException(
          Reason.BAD_QUERY,
          method,
          "the table "
              + table.name()
              + " belongs to another E2db; open it with E2db.table of this one");
    }
    return view;
  }

  OpenTable table() {
    return table;
  }

  TableView<T> in(Scope other) {
    return new TableView<>(table, type, other, whole);
  }

  @Override
  public String name() {
    return table.model().name();
  }

  @Override
  public T insert(T row) {
    notNullRow(row);
    return type.cast(scope.write(attempt -> attempt.insert(table, row)));
  }

  @Override
  public T update(T row) {
    notNullRow(row);
    return type.cast(
        scope.write(attempt ->
            attempt
                .update(table, row)
                .orElseThrow(() -> notFound(table.model().keyText(table.codec().document(row))))));
  }

  @Override
  public T update(Object key, UnaryOperator<T> change) {
    ArgumentChecks.notNullInQuery(
        change, table.model().typeName(), "a function that changes the row");
    ByteString at =
        key instanceof List<?> values
            ? table.model().keyOf(values.toArray())
            : table.model().keyOf(new Object[] {key});
    return type.cast(
        scope.write(attempt -> {
          Map<String, Object> found = attempt.row(table, at).orElseThrow(() -> notFound(key));
          T next = change.apply(type.cast(table.codec().object(found)));
          notNullRow(next);
          if (!table.model().keyOf(table.codec().document(next)).equals(at)) {
            throw new E2dbException(
                Reason.BAD_VALUE,
                table.model().typeName(),
                "a change gave the row another key; insert a new row, and delete this one");
          }
          return attempt.update(table, next).orElseThrow(() -> notFound(key));
        }));
  }

  private void notNullRow(T row) {
    ArgumentChecks.notNull(row, Reason.BAD_VALUE, table.model().typeName(), "a row");
  }

  private E2dbException notFound(Object key) {
    return new E2dbException(
        Reason.NOT_FOUND,
        table.model().typeName(),
        "no row has the key " + key + "; insert it, or use upsert");
  }

  @Override
  public T upsert(T row) {
    notNullRow(row);
    return type.cast(scope.write(attempt -> attempt.upsert(table, row)));
  }

  @Override
  public T getOrInsert(T row) {
    notNullRow(row);
    var at = table.model().keyOf(table.codec().document(row));
    return type.cast(
        scope.write(attempt ->
            attempt
                .row(table, at)
                .map(table.codec()::object)
                .orElseGet(() -> attempt.insert(table, row))));
  }

  @Override
  public Optional<T> get(Object... key) {
    var at = table.model().keyOf(key);
    return scope.get(
        table, reader -> document(reader, at).map(found -> type.cast(table.codec().object(found))));
  }

  private Optional<Map<String, Object>> document(Reader reader, ByteString key) {
    var pending = reader.pending(table);
    if (pending.containsKey(key)) {
      return Optional.ofNullable(pending.get(key));
    }
    return reader.keys(table, List.of(table.row(key))).get(0).getKvsList().stream()
        .findFirst()
        .map(kv -> table.codec().decode(key, kv.getValue()));
  }

  @Override
  public <V> Optional<T> findOne(Property<T, V> field, V value) {
    return where(Filter.eq(field, value)).first();
  }

  @Override
  public <V> List<T> find(Property<T, V> field, V value) {
    return where(Filter.eq(field, value)).list();
  }

  @Override
  public Query<T> where(Filter<T> filter) {
    return query().where(filter);
  }

  @Override
  public Query<T> query() {
    return new TableQuery<>(table, scope, QuerySpec.ALL);
  }

  @Override
  public List<T> all() {
    return query().list();
  }

  @Override
  public long count() {
    return query().count();
  }

  @Override
  public boolean delete(Object... key) {
    var at = table.model().keyOf(key);
    return scope.write(attempt -> Deletion.of(attempt, table, scope, at));
  }

  @Override
  public <V> long deleteBy(Property<T, V> field, V value) {
    return where(Filter.eq(field, value)).delete();
  }

  @Override
  public long deleteAll() {
    if (scope.transactional()) {
      return query().delete();
    }
    try (BulkWriter<T> bulk = bulk()) {
      return bulk.deleteAll(query());
    }
  }

  @Override
  public boolean drop() {
    if (scope.transactional()) {
      throw outside("a table is dropped in several transactions");
    }
    return whole.drop(table);
  }

  @Override
  public Cache<T> cache(Filter<T> filter) {
    Scope apart = apart("a cache cannot be part of a transaction");
    String all = "a filter; cache() without one keeps all rows";
    return new TableCache<>(
        table, apart, ArgumentChecks.notNullInQuery(filter, table.model().typeName(), all));
  }

  @Override
  public Live<T> live(T otherwise) {
    Scope apart = apart("a live row cannot be part of a transaction");
    notNullRow(otherwise);
    return new LiveRow<>(table, apart, type, otherwise);
  }

  private Scope apart(String why) {
    if (scope instanceof Transaction) {
      throw outside(why);
    }
    return scope.home();
  }

  private E2dbException outside(String why) {
    return new E2dbException(Reason.BAD_QUERY, name(), why + "; use it outside");
  }

  @Override
  public long importFrom(GoTable source) {
    ArgumentChecks.notNull(source, Reason.BAD_CONFIGURATION, "E2dbTable.importFrom", "a GoTable");
    GoImport rows = new GoImport(source, table.model().struct());
    try (BulkWriter<T> bulk = bulk()) {
      long count = rows.read(scope.etcd(), row -> bulk.upsert(type.cast(row)));
      scope.write(attempt -> {
        attempt.numberAfter(table, rows.lastNumber());
        return 0L;
      });
      return count;
    }
  }

  @Override
  public BulkWriter<T> bulk() {
    if (scope.transactional()) {
      throw outside("the bulk writer uses its own transactions");
    }
    return whole.bulk(table, scope.home());
  }
}
