package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import sh.crit.e2d.db.Explanation;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.model.FieldPath;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.Row;

/** Executes a query. Use an instance once, from one thread. */
public final class Execution {
  private final OpenTable table;
  private final QuerySpec spec;
  private final Reader reader;
  private final List<FieldPath> order;
  private final BoundFilter condition;
  private final Planner planner;
  private Planner.Plan plan;
  private boolean resumed;

  public Execution(OpenTable table, QuerySpec spec, Reader reader) {
    this.table = table;
    this.spec = spec;
    this.reader = reader;
    this.order = spec.order().stream().map(table.model()::path).toList();
    this.condition = new Binder(table.model()).bind(spec.filter());
    this.planner = new Planner(table, reader.state(table), order);
    this.plan = planner.plan(condition);
  }

  /** A row and its position in the requested order. */
  record Placed(ByteString place, Row row) {}

  private boolean hasGaps(AccessPath access) {
    List<RangeRequest.Builder> questions = access.gaps().requests();
    return !questions.isEmpty()
        && access.gaps().found(table, reader, questions, reader.ranges(table, questions));
  }

  Explanation explain() {
    if (plan.accesses().stream().anyMatch(this::hasGaps)) {
      plan = planner.withoutIndexes(condition);
    }
    List<String> indexes =
        plan.accesses().stream().map(AccessPath::name).filter(name -> !name.isEmpty()).toList();
    int ranges = plan.accesses().stream().mapToInt(access -> access.ranges().size()).sum();
    boolean endsEarly = !plan.sort() && plan.exact() && spec.limit() >= 0;
    boolean backwards =
        spec.reverse()
            && !plan.sort()
            && !plan.accesses().get(0).ranges().stream().allMatch(KeyRange::isSingle);
    return new Explanation(
        indexes,
        plan.used().stream().map(BoundFilter::toString).toList(),
        plan.left().toString(),
        ranges,
        plan.sort(),
        plan.used().isEmpty() && indexes.isEmpty() && !endsEarly,
        backwards && !(endsEarly && ranges == 1));
  }

  /** Returns the rows, with skip and limit applied. */
  public Stream<Row> rows() {
    long limit = spec.limit() < 0 ? Long.MAX_VALUE : spec.limit();
    return placed(null, spec.wanted()).skip(spec.skip()).limit(limit).map(Placed::row);
  }

  /**
   * Returns the rows after a position, ignoring skip and limit.
   *
   * @param after the position, or null for all rows
   * @param wanted the maximum number of rows that will be read
   */
  Stream<Placed> placed(ByteString after, long wanted) {
    if (after != null) {
      resume(after);
    }
    return execute(after, wanted);
  }

  /**
   * Returns the rows of the earlier pages again, in the order in which those pages returned them.
   */
  Stream<Placed> upTo(ByteString place, long count) {
    resume(place);
    return execute(null, count).limit(count);
  }

  private void resume(ByteString place) {
    plan = planner.resume(condition, place);
    resumed = true;
  }

  private Stream<Placed> execute(ByteString after, long wanted) {
    Map<ByteString, Map<String, Object>> pending = reader.pending(table);
    return plan.sort() ? sorted(pending, after, wanted) : ordered(pending, after, wanted);
  }

  private Stream<Placed> withoutIndexes(ByteString after, long wanted) {
    Planner.Plan rows = planner.withoutIndexes(condition);
    // If the query was resumed from an earlier page, keep sorting in memory. The next page checks
    // again whether the index misplaces or omits rows only if it continues an in-memory sort.
    plan = resumed ? rows.sorted() : rows;
    return execute(after, wanted);
  }

  /**
   * Streams the rows in key order. Rows are read only as the caller consumes them, so that changes
   * to later rows do not make a transaction conflict.
   */
  private Stream<Placed> ordered(
      Map<ByteString, Map<String, Object>> pending, ByteString after, long wanted) {
    AccessPath all = plan.accesses().get(0);
    AccessPath access = after == null ? all : all.after(after, spec.reverse());
    // Read one extra row for each uncommitted write of the transaction, because each may replace a
    // row in etcd.
    long most = Math.min(wanted, Long.MAX_VALUE - pending.size()) + pending.size();
    long needed = plan.exact() ? most : Long.MAX_VALUE;
    Scan scan = new Scan(table, reader, access, spec.reverse(), needed);
    if (scan.hasGaps()) {
      return withoutIndexes(after, wanted);
    }
    Stream<Row> stored =
        stream(scan)
            .filter(row -> pending.isEmpty() || !pending.containsKey(row.key()))
            .filter(row -> plan.left().matches(row.document()));
    Comparator<Row> ascending = Comparator.comparing(Row::place, KeyBytes.ORDER);
    Comparator<Row> order = spec.reverse() ? ascending.reversed() : ascending;
    Stream<Row> written =
        pending.entrySet().stream().flatMap(one -> fresh(List.of(access), one)).sorted(order);
    return stream(new Merge(written.iterator(), stored.iterator(), order))
        .map(row -> new Placed(row.place(), row));
  }

  private static Stream<Row> stream(Iterator<Row> rows) {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(rows, Spliterator.ORDERED), false);
  }

  private Stream<Placed> sorted(
      Map<ByteString, Map<String, Object>> pending, ByteString after, long wanted) {
    List<Scan> scans =
        plan.accesses().stream()
            .map(access -> new Scan(table, reader, access, false, Long.MAX_VALUE))
            .toList();
    if (scans.stream().anyMatch(Scan::hasGaps)) {
      return withoutIndexes(after, wanted);
    }
    Comparator<Placed> comparator = Comparator.comparing(Placed::place, KeyBytes.ORDER);
    if (spec.reverse()) {
      comparator = comparator.reversed();
    }
    Placed begin = after == null ? null : new Placed(after, null);
    // Keep only as many rows as are needed. The head of the queue is the row that sorts last.
    PriorityQueue<Placed> first = new PriorityQueue<>(comparator.reversed());
    Iterator<Placed> all = unsorted(scans, pending).iterator();
    while (all.hasNext()) {
      Placed one = all.next();
      if (begin == null || comparator.compare(begin, one) < 0) {
        first.add(one);
        if (first.size() > wanted) {
          first.poll();
        }
      }
    }
    List<Placed> list = new ArrayList<>(first);
    list.sort(comparator);
    return list.stream();
  }

  private Stream<Placed> unsorted(List<Scan> scans, Map<ByteString, Map<String, Object>> pending) {
    Map<ByteString, Boolean> seen = new HashMap<>();
    boolean many = plan.accesses().size() > 1;
    Stream<Placed> stored =
        scans.stream()
            .flatMap(Execution::stream)
            .filter(row -> !pending.containsKey(row.key()))
            .filter(row -> plan.left().matches(row.document()))
            .filter(row -> !many || seen.put(row.key(), true) == null)
            .map(row -> new Placed(place(row), row));
    return Stream.concat(
        stored,
        pending.entrySet().stream()
            .flatMap(one -> fresh(plan.accesses(), one))
            .map(row -> new Placed(place(row), row)));
  }

  private Stream<Row> fresh(
      List<AccessPath> accesses, Map.Entry<ByteString, Map<String, Object>> written) {
    Map<String, Object> document = written.getValue();
    if (document == null || !plan.left().matches(document)) {
      return Stream.empty();
    }
    String secret = reader.state(table).reading();
    return accesses.stream()
        .flatMap(access -> access.place(table, secret, written.getKey(), document).stream())
        .limit(1)
        .map(place -> Row.of(written.getKey(), place, ByteString.EMPTY, document));
  }

  private ByteString place(Row row) {
    List<ByteString> parts = order.stream().map(field -> field.part(row.document())).toList();
    return KeyBytes.terminated(parts).concat(row.key());
  }

  long count() {
    if (!plan.exact() || !reader.pending(table).isEmpty()) {
      return rows().count();
    }
    AccessPath access = plan.accesses().get(0);
    int ranges = access.ranges().size();
    List<RangeRequest.Builder> requests =
        Stream.concat(
                access.ranges().stream().map(KeyRange::counted), access.gaps().requests().stream())
            .toList();
    List<RangeResponse> answers = reader.ranges(table, requests);
    if (access.gaps().found(table, reader, requests, answers)) {
      return rows().count();
    }
    long found = 0;
    for (int i = 0; i < ranges; i++) {
      reader.rely(table, requests.get(i), answers.get(i));
      found += answers.get(i).getCount();
    }
    long limit = spec.limit() < 0 ? Long.MAX_VALUE : spec.limit();
    return Math.min(limit, Math.max(0, found - spec.skip()));
  }
}
