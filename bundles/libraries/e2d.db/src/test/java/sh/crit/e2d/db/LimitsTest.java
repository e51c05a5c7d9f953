package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Transactions that are too large, and reads of several pages. */
@ExtendWith(SharedEtcd.class)
class LimitsTest {
  record Row(
      @Id int id, @Index int group, @Index(holds = Index.Holds.KEY) int other, String text) {}

  record Item(@Id int id) {}

  private E2db db;
  private E2dbTable<Row> rows;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
    rows = db.table(Row.class);
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static Row row(int i) {
    return new Row(i, i % 7, i % 3, "row " + i);
  }

  private void fill(int count) {
    try (BulkWriter<Row> bulk = rows.bulk()) {
      IntStream.range(0, count).forEach(i -> bulk.insert(row(i)));
      bulk.flush();
      assertEquals(count, bulk.written());
    }
  }

  private static E2dbException refused(
      Reason reason, org.junit.jupiter.api.function.Executable work) {
    E2dbException refusal = assertThrows(E2dbException.class, work);
    assertEquals(reason, refusal.reason(), refusal::toString);
    return refusal;
  }

  @Test
  void tooManyOperationsAreRefusedBeforeTheyAreSent() {
    E2dbException refusal =
        refused(
            Reason.TOO_LARGE,
            () ->
                db.execute(tx -> IntStream.range(0, 43).forEach(i -> tx.in(rows).insert(row(i)))));
    assertTrue(
        refusal.getMessage().startsWith("row: the transaction would compare 45"),
        refusal::getMessage);
    assertTrue(refusal.getMessage().contains("bulk writer"), refusal::getMessage);
    assertEquals(0, rows.count());
    // One token, and three keys for each row.
    db.execute(tx -> IntStream.range(0, 42).forEach(i -> tx.in(rows).insert(row(i))));
    assertEquals(42, rows.count());
  }

  /** With the marker and the description, 124 inserts leave two compares for what was read. */
  @ParameterizedTest
  @CsvSource({"0, false, 125", "1, false, 124", "8, false, 117", "9, false, 124", "150, true, 124"})
  void gapsAndTheNewestKeyDoNotCountAgainstTheLimit(int found, boolean count, int inserts) {
    fill(200);
    rows.delete(199);
    rows.insert(new Row(-1, 0, 0, "newest"));
    E2dbTable<Item> items = db.table(Item.class);
    int from = found == 0 ? 1000 : -1;
    Query<Row> query = rows.where(Filter.between(Row::id, from, from + Math.max(found, 1) - 1));
    int[] runs = new int[1];
    db.execute(tx -> {
      assertEquals(found, count ? query.count() : query.list().size());
      // The second table's description takes a compare too.
      IntStream.range(1, inserts).forEach(i -> tx.in(items).insert(new Item(i)));
      if (++runs[0] == 1 && found > 0) {
        apart(() -> rows.update(new Row(-1, 0, 0, "changed")));
      }
    });
    assertEquals(found > 0 ? 2 : 1, runs[0]);
    assertEquals(inserts - 1, items.count());
  }

  @Test
  void tooManyBytesAreRefusedBeforeTheyAreSent() {
    String text = "x".repeat(800_000);
    E2dbException refusal = refused(Reason.TOO_LARGE, () -> rows.insert(new Row(1, 1, 1, text)));
    assertTrue(refusal.getMessage().contains("1572864"), refusal::getMessage);
    rows.insert(new Row(1, 1, 1, text.substring(0, 700_000)));
    assertEquals(700_000, rows.findOne(Row::group, 1).orElseThrow().text().length());
  }

  @Test
  void aRequestThatEtcdDoesNotReadIsTooLarge(E2dbConfig config) {
    try (E2db other = E2db.connect(config.withLimits(128, 4_000_000))) {
      Row large = new Row(1, 1, 1, "x".repeat(1_200_000));
      refused(Reason.TOO_LARGE, () -> other.table(Row.class).insert(large));
    }
  }

  @Test
  void theBulkWriterSplitsTransactions() {
    fill(1000);
    assertEquals(1000, rows.count());
    assertEquals(143, rows.find(Row::group, 3).size());
    assertEquals(334, rows.find(Row::other, 0).size());
    refused(Reason.TOO_LARGE, () -> rows.where(Filter.eq(Row::group, 3)).delete());
    try (BulkWriter<Row> bulk = rows.bulk()) {
      assertEquals(857, bulk.deleteAll(rows.where(Filter.ne(Row::group, 3))));
      bulk.delete(3);
      bulk.upsert(new Row(10, 99, 1, "changed"));
      bulk.flush();
      refused(
          Reason.DUPLICATE_KEY,
          () -> {
            bulk.insert(row(10));
            bulk.flush();
          });
      assertEquals(1, bulkLeft(bulk));
    } catch (E2dbException e) {
      assertEquals(Reason.DUPLICATE_KEY, e.reason());
    }
    assertEquals(142, rows.count());
    assertEquals(1, rows.find(Row::group, 99).size());
    assertEquals(0, db.reindex(rows));
  }

  private static int bulkLeft(BulkWriter<Row> bulk) {
    refused(Reason.DUPLICATE_KEY, bulk::flush);
    return 1;
  }

  @Test
  void aLargeTableIsReadInPiecesOfOneRevision() {
    fill(3000);
    Set<Integer> seen = new HashSet<>();
    try (Stream<Row> stream = rows.query().stream()) {
      stream.forEach(row -> {
        if (seen.add(row.id()) && seen.size() == 1) {
          rows.delete(2999);
        }
      });
    }
    assertEquals(3000, seen.size());
    assertEquals(2999, rows.all().size());
    assertEquals(
        List.of(2998, 2997, 2996),
        rows.query().reverse().limit(3).list().stream().map(Row::id).toList());
    assertEquals(1000, rows.where(Filter.eq(Row::other, 1)).list().size());
  }

  @Test
  void pagesAreOfOneRevisionUntilItIsCompacted(RealEtcd etcd) {
    fill(50);
    Query<Row> query = rows.where(Filter.ge(Row::group, 2)).orderBy(Row::group);
    List<Row> whole = query.list();
    Page<Row> page = query.page(10);
    List<Row> read = new ArrayList<>(page.rows());
    rows.deleteBy(Row::group, 6);
    rows.update(new Row(2, 5, 5, "moved"));
    Page<Row> second = query.page(10, page.next().orElseThrow());
    read.addAll(second.rows());
    assertEquals(whole.subList(0, 20), read);

    refused(Reason.BAD_CURSOR, () -> rows.query().page(10, page.next().orElseThrow()));
    refused(Reason.BAD_CURSOR, () -> query.page(10, "nonsense"));
    String status = etcd.etcdctl("endpoint", "status", "-w", "json");
    String revision = status.replaceAll(".*\"revision\":(\\d+).*", "$1").strip();
    etcd.etcdctl("compaction", revision);
    E2dbException gone =
        refused(Reason.COMPACTED, () -> query.page(10, second.next().orElseThrow()));
    assertFalse(gone.getMessage().isEmpty());
    assertEquals(43, rows.count());
  }

  /** In the thread of a transaction it would join that. */
  private static void apart(Runnable work) {
    CompletableFuture.runAsync(work, Thread.ofPlatform().daemon()::start).join();
  }

  @Test
  void transactionsSeePhantoms() {
    fill(20);
    // The result of the query changes before the transaction ends, and the compares must notice
    // added and deleted rows.
    for (boolean comes : new boolean[] {true, false}) {
      int[] runs = new int[1];
      long[] sums = new long[1];
      db.execute(tx -> {
        runs[0]++;
        sums[0] = tx.in(rows).where(Filter.ge(Row::id, 5)).list().size();
        if (runs[0] == 1 && comes) {
          apart(() -> rows.insert(row(21)));
        } else if (runs[0] == 1) {
          apart(() -> rows.delete(21));
        }
        tx.in(rows).upsert(new Row(0, 0, 0, "sum " + sums[0]));
      });
      assertEquals(2, runs[0], "runs");
      assertEquals(comes ? 16 : 15, sums[0]);
    }
  }

  @Test
  void theFirstRowDependsOnNoLaterOnes() {
    fill(200);
    int[] runs = new int[1];
    db.execute(tx -> {
      runs[0]++;
      tx.in(rows).delete(0);
      tx.in(rows).insert(new Row(300, 1, 1, "new"));
      assertEquals(1, tx.in(rows).query().first().orElseThrow().id());
      apart(() -> rows.update(new Row(150, 9, 9, "outside " + runs[0])));
    });
    assertEquals(1, runs[0]);
    assertEquals(300, rows.query().reverse().first().orElseThrow().id());
  }

  @Test
  void retriesAfterConflictsAreLimited(E2dbConfig config) {
    fill(1);
    E2dbException refusal =
        refused(
            Reason.CONFLICT,
            () -> {
              try (E2db other = E2db.connect(config.withRetries(2))) {
                E2dbTable<Row> table = other.table(Row.class);
                table.insert(row(1));
                other.execute(tx -> {
                  Row now = tx.in(table).get(1).orElseThrow();
                  apart(() -> table.update(new Row(1, now.group() + 1, 0, "outside")));
                  tx.in(table).update(new Row(1, 0, 0, "inside"));
                });
              }
            });
    assertTrue(refusal.getMessage().contains("attempted 3 times"), refusal::getMessage);
  }
}
