package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Queries and transactions with many keys, which take few requests. */
@ExtendWith(SharedEtcd.class)
@Tag("long")
class ManyValuesTest {
  private static final Pattern HANDLED =
      Pattern.compile(
          "grpc_server_handled_total\\{grpc_code=\"OK\",grpc_method=\"(Range|Txn)\"[^}]*} (\\S+)");

  record Row(
      @Id int id,
      @Index int group,
      @Index(holds = Index.Holds.KEY) int other,
      @Unique String name) {}

  private RealEtcd etcd;
  private E2db db;
  private E2dbTable<Row> rows;

  @BeforeEach
  void open(RealEtcd shared, E2dbConfig config) {
    etcd = shared;
    db = E2db.connect(config);
    rows = db.table(Row.class);
    try (BulkWriter<Row> bulk = rows.bulk()) {
      IntStream.range(0, 600).forEach(i -> bulk.insert(row(i)));
    }
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static Row row(int i) {
    return new Row(i, i / 3, i / 3, "row " + i);
  }

  private static List<Integer> numbers(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  private long requests() {
    Matcher handled = HANDLED.matcher(etcd.get("/metrics"));
    double sum = 0;
    while (handled.find()) {
      sum += Double.parseDouble(handled.group(2));
    }
    return Math.round(sum);
  }

  private void takes(long most, int found, Query<Row> query) {
    long before = requests();
    assertEquals(found, query.list().size());
    long made = requests() - before;
    assertTrue(made <= most, () -> made + " requests for " + query.explain());
  }

  @Test
  void manyValuesAreQueriedAtOnce() {
    takes(1, 100, rows.where(Filter.in(Row::id, numbers(100, 200))));
    takes(2, 200, rows.where(Filter.in(Row::id, numbers(100, 300))));
    takes(1, 60, rows.where(Filter.in(Row::group, numbers(10, 30))));
    takes(2, 60, rows.where(Filter.in(Row::other, numbers(10, 30))));
    takes(
        1,
        50,
        rows.where(Filter.in(Row::name, numbers(0, 50).stream().map(i -> "row " + i).toList())));
    takes(1, 5, rows.where(Filter.in(Row::id, numbers(100, 200))).limit(5));
    long before = requests();
    assertEquals(360, rows.where(Filter.in(Row::group, numbers(0, 120))).count());
    assertEquals(1, requests() - before);
  }

  @Test
  void aCommitAsksForNothingButTheRowsThatWereRead() {
    Query<Row> few = rows.where(Filter.eq(Row::group, 5));
    Query<Row> many = rows.where(Filter.lt(Row::group, 30));
    List<Runnable> reads = List.of(few::list, few::count, many::list, many::count);
    for (Runnable read : reads) {
      long before = requests();
      db.execute(tx -> {
        read.run();
        tx.in(rows).insert(row(1000 + reads.indexOf(read)));
      });
      assertEquals(2, requests() - before);
    }
  }

  @Test
  void rowsAreInOrderAcrossPages() {
    List<Integer> groups = new ArrayList<>(numbers(0, 200));
    Collections.shuffle(groups, new java.util.Random(7));
    Query<Row> query = rows.where(Filter.in(Row::group, groups)).orderBy(Row::group);
    List<Row> all = rows.all();
    assertEquals(all, query.list());
    assertEquals(all.subList(50, 60), query.skip(50).limit(10).list());
    List<Row> back = new ArrayList<>(all);
    Collections.reverse(back);
    List<Row> paged = new ArrayList<>();
    Page<Row> page = query.reverse().page(70);
    paged.addAll(page.rows());
    while (page.next().isPresent()) {
      page = query.reverse().page(70, page.next().get());
      paged.addAll(page.rows());
    }
    assertEquals(back, paged);
  }

  @Test
  void aTransactionMayReadMoreThanEtcdCompares() {
    int sum =
        db.transact(tx -> {
          E2dbTable<Row> inside = tx.in(rows);
          int found = 0;
          for (int i = 0; i < 300; i++) {
            found += inside.get(2 * i).orElseThrow().id();
          }
          inside.update(new Row(0, found, 0, "sum"));
          return found;
        });
    assertEquals(sum, rows.get(0).orElseThrow().group());
    // Most of these do not exist, and the few that do are deleted.
    assertEquals(20, rows.where(Filter.in(Row::id, numbers(580, 900))).delete());
    assertEquals(4, rows.where(Filter.in(Row::group, numbers(192, 500))).delete());
  }

  @Test
  void allReadsAreComparedHoweverManyTheyAre() {
    // Other rows may change, but those that were read may neither change nor be deleted.
    for (String change : List.of("update", "delete", "insert")) {
      int[] runs = new int[1];
      int[] found = new int[1];
      db.execute(tx -> {
        runs[0]++;
        found[0] = tx.in(rows).where(Filter.in(Row::id, numbers(300, 601))).list().size();
        if (runs[0] == 1) {
          // In this thread it would join the transaction.
          CompletableFuture.runAsync(() -> change(change), Thread.ofPlatform().daemon()::start)
              .join();
        }
        tx.in(rows).update(new Row(0, found[0], 0, "sum"));
      });
      assertEquals(2, runs[0], change);
      assertEquals(rows.where(Filter.ge(Row::id, 300)).count(), found[0], change);
    }
  }

  private void change(String how) {
    switch (how) {
      case "update" -> rows.update(new Row(450, 7, 7, "changed"));
      case "delete" -> rows.delete(451);
      default -> rows.insert(row(600));
    }
  }
}
