package sh.crit.e2d.db.internal;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import sh.crit.e2d.db.BulkWriter;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Query;
import sh.crit.e2d.db.internal.query.BoundFilter;
import sh.crit.e2d.db.internal.query.TableQuery;
import sh.crit.e2d.db.internal.txn.Attempt;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Scope;

/** Writes rows in transactions that are as large as possible. */
final class DefaultBulkWriter<T> implements BulkWriter<T> {
  /**
   * The etcd operations that a transaction needs besides its rows: one each for the idempotency
   * token, the table's schema, the row number counter and the key that every deletion writes.
   */
  private static final int OVERHEAD = 4;

  private static final int KEPT = 10_000;
  private static final int PAGE = 500;

  private final OpenTable table;
  private final Scope scope;
  private final CurrentTransaction running;
  private final Deque<Step> waiting = new ArrayDeque<>();
  private final int usual;
  private long written;
  private boolean failed;

  DefaultBulkWriter(OpenTable table, Scope scope, CurrentTransaction running, int operationLimit) {
    this.table = table;
    this.scope = scope;
    this.running = running;
    // Changing a row writes the row, and adds and removes one entry in each index.
    int perRow = 1 + 2 * table.indexes(table.state()).size();
    this.usual = Math.max(1, (operationLimit - OVERHEAD) / perRow);
  }

  /**
   * A pending write or deletion of one row.
   *
   * @param reads the keys that the work will read
   * @param work performs the operation, and returns whether it changed anything
   */
  private record Step(List<ByteString> reads, Predicate<Attempt> work) {}

  private void add(Step step) {
    running.mustBeOutside("BulkWriter");
    waiting.add(step);
    if (waiting.size() >= KEPT) {
      flush();
    }
  }

  /**
   * Copies a row when it is added, because the caller may reuse the object. An invalid row is
   * refused here, so that it cannot make a whole batch fail.
   */
  private Map<String, Object> copy(T row) {
    ArgumentChecks.notNull(row, Reason.BAD_VALUE, table.model().typeName(), "a row");
    return table.codec().document(row);
  }

  @Override
  public void insert(T row) {
    Map<String, Object> copy = copy(row);
    table.model().keyOf(copy);
    add(new Step(List.of(), attempt -> attempt.insert(table, object(copy)) != null));
  }

  @Override
  public void upsert(T row) {
    Map<String, Object> copy = copy(row);
    ByteString key = table.model().keyOf(copy);
    add(new Step(List.of(key), attempt -> attempt.upsert(table, object(copy)) != null));
  }

  private Object object(Map<String, Object> copy) {
    return table.codec().object(copy);
  }

  @Override
  public void delete(Object... key) {
    ByteString at = table.model().keyOf(key);
    add(new Step(List.of(at), attempt -> Deletion.of(attempt, table, scope, at)));
  }

  @Override
  public long deleteAll(Query<T> query) {
    running.mustBeOutside("BulkWriter");
    TableQuery<T> all =
        ((TableQuery<T>) ArgumentChecks.notNullInQuery(query, table.model().typeName(), "a query"))
            .on(table, scope);
    BoundFilter condition = all.condition();
    flush();
    long before = written;
    long left = all.maxRows();
    long found = PAGE;
    while (found == PAGE && left > 0) {
      List<ByteString> keys = keys(all.limit(Math.min(PAGE, left)));
      found = keys.size();
      left -= found;
      for (ByteString key : keys) {
        waiting.add(new Step(List.of(key), attempt -> delete(attempt, key, condition)));
      }
      flush();
    }
    return written - before;
  }

  private List<ByteString> keys(Query<T> query) {
    return query.list().stream().map(table.model()::keyOfRow).toList();
  }

  /** Deletes the row only if it still matches, because it may have changed since it was found. */
  private boolean delete(Attempt attempt, ByteString key, BoundFilter condition) {
    return attempt.row(table, key).filter(condition::matches).isPresent()
        && attempt.delete(table, key);
  }

  @Override
  public void flush() {
    if (!waiting.isEmpty()) {
      running.mustBeOutside("BulkWriter");
    }
    int size = usual;
    failed = true;
    while (!waiting.isEmpty()) {
      List<Step> some = new ArrayList<>();
      waiting.stream().limit(size).forEach(some::add);
      try {
        written += scope.write(attempt -> together(attempt, some));
      } catch (E2dbException e) {
        if (e.reason() == Reason.OUTCOME_UNKNOWN) {
          // Discard the pending rows: if close() wrote them again, rows with generated numbers
          // could exist twice.
          waiting.clear();
        }
        if (e.reason() != Reason.TOO_LARGE || size == 1) {
          throw e;
        }
        // Halve the batch, because the rows have more or larger index entries than usual.
        size = Math.max(1, size / 2);
        continue;
      }
      some.forEach(done -> waiting.pop());
    }
    failed = false;
  }

  private long together(Attempt attempt, List<Step> steps) {
    // Prefetch the keys of all steps in one request.
    attempt.keys(table, steps.stream().flatMap(s -> s.reads().stream()).map(table::row).toList());
    return steps.stream().filter(step -> step.work().test(attempt)).count();
  }

  @Override
  public long written() {
    return written;
  }

  /** Flushes the pending rows, unless the most recent flush failed. */
  @Override
  public void close() {
    if (!failed) {
      flush();
    }
  }
}
