package sh.crit.e2d.db.internal.query;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Explanation;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Page;
import sh.crit.e2d.db.Property;
import sh.crit.e2d.db.Query;
import sh.crit.e2d.db.Transaction;
import sh.crit.e2d.db.internal.ArgumentChecks;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.Row;
import sh.crit.e2d.db.internal.txn.Scope;
import sh.crit.e2d.db.watch.Watch;

/** A query of a table, in or outside of a transaction. */
public final class TableQuery<T> implements Query<T> {
  private final OpenTable table;
  private final Scope scope;
  private final QuerySpec spec;

  public TableQuery(OpenTable table, Scope scope, QuerySpec spec) {
    this.table = table;
    this.scope = scope;
    this.spec = spec;
  }

  private Query<T> with(QuerySpec other) {
    return new TableQuery<>(table, scope, other);
  }

  @Override
  public Query<T> where(Filter<T> filter) {
    String all = "a filter; Filter.and() matches every row";
    new Binder(table.model())
        .bind(ArgumentChecks.notNullInQuery(filter, table.model().typeName(), all));
    @SuppressWarnings("unchecked")
    Filter<T> before = (Filter<T>) spec.filter();
    boolean first = before.equals(QuerySpec.ALL.filter());
    return with(spec.filter(first ? filter : Filter.and(before, filter)));
  }

  @Override
  public <V> Query<T> orderBy(Property<T, V> field) {
    return orderBy(GetterNames.of(field));
  }

  @Override
  public Query<T> orderBy(String field) {
    var path =
        table
            .model()
            .path(ArgumentChecks.notNullInQuery(field, table.model().typeName(), GetterNames.GIVE));
    if (path.encrypted()) {
      throw bad(
          field, "is encrypted and has no order; use another field, or sort the rows yourself");
    }
    if (path.collection() || path.scalar().isEmpty()) {
      throw bad(field, "is " + path.leaf().describe() + " and has no order; use another field");
    }
    return with(spec.order(field));
  }

  @Override
  public Query<T> reverse() {
    return with(spec.reversed());
  }

  @Override
  public Query<T> limit(long rows) {
    return with(spec.limit(notNegative("limit", rows)));
  }

  @Override
  public Query<T> skip(long rows) {
    return with(spec.skip(notNegative("skip", rows)));
  }

  private long notNegative(String what, long rows) {
    if (rows < 0) {
      throw bad("", what + " " + rows + " is negative; pass 0 or more");
    }
    return rows;
  }

  private E2dbException bad(String field, String what) {
    String type = table.model().typeName();
    return new E2dbException(Reason.BAD_QUERY, field.isEmpty() ? type : type + "." + field, what);
  }

  private Execution on(Reader reader) {
    return new Execution(table, spec, reader);
  }

  @SuppressWarnings("unchecked")
  private T object(Row row) {
    return (T) table.codec().object(row.document());
  }

  @Override
  public List<T> list() {
    return scope.read(table, reader -> on(reader).rows().map(this::object).toList());
  }

  @Override
  public Optional<T> first() {
    QuerySpec one = spec.limit() == 0 ? spec : spec.limit(1);
    return scope.read(
        table, reader -> new Execution(table, one, reader).rows().map(this::object).findFirst());
  }

  @Override
  public Stream<T> stream() {
    if (scope.transactional()) {
      return list().stream();
    }
    Iterator<T> rows =
        scope.read(
            table,
            reader -> {
              Iterator<T> all = on(reader).rows().map(this::object).iterator();
              // Send the first request here, because it also checks that the cached state of the
              // table is current. Later requests read the same revision.
              return all.hasNext() ? all : Collections.emptyIterator();
            });
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(rows, Spliterator.ORDERED), false);
  }

  @Override
  public long count() {
    return scope.read(table, reader -> on(reader).count());
  }

  @Override
  public Page<T> page(int size) {
    return pages(size).first();
  }

  @Override
  public Page<T> page(int size, String token) {
    Cursor last = Cursor.parse(token);
    return pages(size).after(last);
  }

  private PageReader<T> pages(int size) {
    if (size < 1) {
      throw bad("", "a page of " + size + " rows is too small; pass 1 or more");
    }
    return new PageReader<>(table, scope, spec, size, this::object);
  }

  @Override
  public long delete() {
    return scope.write(attempt -> {
      List<Row> rows = on(attempt).rows().toList();
      rows.forEach(row -> attempt.delete(table, row));
      return (long) rows.size();
    });
  }

  @Override
  public Watch<T> watch() {
    return follow(-1);
  }

  @Override
  public Watch<T> watch(long after) {
    return follow(notNegative("revision", after));
  }

  private Watch<T> follow(long after) {
    if (scope instanceof Transaction) {
      throw bad("", "a watch only works outside of a transaction; use list inside");
    }
    Scope apart = scope.home();
    if (!spec.equals(QuerySpec.ALL.filter(spec.filter()))) {
      throw bad("", "a watch has no order, skip or limit; use filters");
    }
    return new QueryWatch<>(
        apart.etcd(),
        table,
        condition(),
        after,
        at ->
            at == 0 ? apart.read(table, this::snapshot) : apart.readAt(table, at, this::snapshot));
  }

  private QueryWatch.Snapshot<T> snapshot(Reader reader) {
    List<T> rows = new ArrayList<>();
    LongAdder checksum = new LongAdder();
    on(reader)
        .rows()
        .forEach(row -> {
          checksum.add(QueryWatch.checksumOf(row.document()));
          rows.add(object(row));
        });
    if (reader.revision() == 0) {
      // A query that no row can match has read nothing, so read a key to get a revision.
      reader.keys(table, List.of(table.removals()));
    }
    return new QueryWatch.Snapshot<>(reader.revision(), reader.cluster(), rows, checksum.sum());
  }

  /** Returns the query's filter, bound to the table. */
  public BoundFilter condition() {
    return new Binder(table.model()).bind(spec.filter());
  }

  /** Returns the query's row limit, or Long.MAX_VALUE if it has none. */
  public long maxRows() {
    return spec.limit() < 0 ? Long.MAX_VALUE : spec.limit();
  }

  /**
   * Returns the same query for another instance of the same table, in the given scope.
   *
   * @throws E2dbException BAD_QUERY if the query belongs to another table
   */
  public TableQuery<T> on(OpenTable other, Scope there) {
    if (!table.model().name().equals(other.model().name())) {
      throw bad(
          "",
          "the query does not belong to " + other.model().name() + "; create it from that table");
    }
    return new TableQuery<>(other, there, spec);
  }

  @Override
  public Explanation explain() {
    return scope.read(table, reader -> on(reader).explain());
  }
}
