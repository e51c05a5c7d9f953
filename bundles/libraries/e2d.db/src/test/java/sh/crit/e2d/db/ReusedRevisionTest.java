package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.codec.DocumentCodec;
import sh.crit.e2d.db.testing.EtcdBackup;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/**
 * Pages, streams and transactions continue in a restored cluster that has reached their revision
 * again.
 */
@Tag("long")
class ReusedRevisionTest {
  /** More than a stream reads in its first request. */
  private static final int ROWS = 600;

  record Score(@Id int id, @Index int rank, int points, String text) {}

  @Table(value = "score", version = 2)
  record Labelled(@Id int id, @Index int rank, int points, @Index String label) {}

  @Table("note")
  record Note(@Id int id, String title, String text) {}

  @Table("note")
  record ByTitle(@Id int id, @Index String title, String text) {}

  @Table("note")
  record ByText(@Id int id, String title, @Index String text) {}

  @TempDir private Path dir;
  private RealEtcd etcd;
  private E2db db;
  private E2dbTable<Score> scores;

  @BeforeAll
  static void requireTheTool() {
    assumeTrue(EtcdBinaries.provided().has("etcdutl"), "etcd 3.4 has no etcdutl");
  }

  @BeforeEach
  void open() {
    etcd = SharedEtcd.alone(dir);
    db = connect();
    scores = db.table(Score.class);
    for (int from = 1; from < ROWS; from += 30) {
      List<Score> batch =
          IntStream.range(from, from + 30).mapToObj(id -> score(id, "kept")).toList();
      db.execute(tx -> batch.forEach(tx.in(scores)::insert));
    }
  }

  @AfterEach
  void close() {
    db.close();
    etcd.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"update", "move", "insert", "delete"})
  void aTokenIsRefusedIfAnEarlierPageShowedALostWrite(String write) {
    EtcdBackup backup = EtcdBackup.of(etcd);
    switch (write) {
      case "update" -> scores.update(score(1, "lost"));
      case "move" -> scores.update(new Score(1, 9, 9, "kept"));
      case "insert" -> scores.insert(score(0, "lost"));
      default -> scores.delete(1);
    }
    List<String> tokens =
        queries(scores).stream().map(query -> next(query.page(2, next(query.page(2))))).toList();

    restoreAndCatchUp(backup);

    try (E2db restarted = connect()) {
      for (E2dbTable<Score> table : List.of(scores, restarted.table(Score.class))) {
        Iterator<String> token = tokens.iterator();
        for (Query<Score> query : queries(table)) {
          assertEquals(
              Reason.BAD_CURSOR,
              assertThrows(E2dbException.class, () -> query.page(2, token.next())).reason());
        }
      }
    }
  }

  @Test
  void aStreamFailsIfItShowedALostWrite() {
    EtcdBackup backup = EtcdBackup.of(etcd);
    scores.update(score(1, "lost"));
    Iterator<Score> rows = scores.query().stream().iterator();
    List<Score> found = new ArrayList<>(List.of(rows.next()));

    restoreAndCatchUp(backup);

    assertEquals(
        Reason.COMPACTED,
        assertThrows(E2dbException.class, () -> rows.forEachRemaining(found::add)).reason());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTransactionIsRepeatedIfItReadALostWrite(boolean asE2d) {
    EtcdBackup backup = EtcdBackup.of(etcd);
    try (E2db other = connect()) {
      other.table(Score.class).update(new Score(1, 1000, 1, "lost"));
    }
    AtomicBoolean restored = new AtomicBoolean();

    db.execute(tx -> {
      tx.in(scores).query().limit(20).delete();
      if (restored.getAndSet(true)) {
        return;
      }
      if (asE2d) {
        backup.restoreAsE2d();
      } else {
        restoreAndCatchUp(backup);
      }
    });

    assertEquals(List.of(), scores.find(Score::rank, 1));
    assertEquals(ROWS - 20, scores.count());
  }

  @Test
  void aMigrationRepeatsTheStepsThatWereLost() {
    AtomicReference<EtcdBackup> backup = new AtomicReference<>();

    Query<Labelled> kept =
        migrate(
            Map.of(
                100L,
                () -> backup.set(EtcdBackup.of(etcd)),
                300L,
                () -> restoreAndCatchUp(backup.get())));

    assertEquals(ROWS, kept.count());
  }

  @Test
  void aTokenIsRefusedIfItsIndexIsIncompleteAgain() {
    AtomicReference<EtcdBackup> backup = new AtomicReference<>();
    Query<Labelled> kept = migrate(Map.of(300L, () -> backup.set(EtcdBackup.of(etcd))));
    String token = kept.page(2).next().orElseThrow();

    restoreAndCatchUp(backup.get());

    assertEquals(
        Reason.BAD_CURSOR,
        assertThrows(E2dbException.class, () -> kept.page(ROWS, token)).reason());
  }

  @Test
  void aWriterUsesTheDescriptionThatNowHasTheRevision() {
    E2dbTable<Note> notes = db.table(Note.class);
    EtcdBackup backup = EtcdBackup.of(etcd);
    db.table(ByTitle.class);
    long described = revision();
    assertEquals(0, notes.count());

    backup.restore();

    try (E2db other = connect()) {
      E2dbTable<ByText> byText = other.table(ByText.class);
      assertEquals(described, revision());
      notes.insert(new Note(1, "title", "text"));
      assertEquals(1, byText.find(ByText::text, "text").size());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void awaitMigrationWaitsForABuildThatWasLost(boolean asE2d) {
    db.table(Note.class).insert(new Note(1, "title", "text"));
    EtcdBackup backup = EtcdBackup.of(etcd);
    E2dbTable<ByTitle> table = db.table(ByTitle.class, TableOptions.none().inBackground());
    assertTrue(db.awaitMigration(table, Duration.ofSeconds(60)));
    List<TableInfo> migrated = db.tables();

    if (asE2d) {
      backup.restoreAsE2d();
    } else {
      restoreAndCatchUp(backup);
    }

    assertTrue(db.awaitMigration(table, Duration.ofSeconds(60)));
    assertEquals(migrated, db.tables());
  }

  @Test
  void reindexRepeatsTheStepsThatWereLost() {
    etcd.etcdctl("del", "--prefix", "/e2db/default/data/score/index/");
    EtcdBackup backup = EtcdBackup.of(etcd);
    DocumentCodec codec =
        new InterruptingCodec(new AtomicInteger(ROWS / 2), () -> restoreAndCatchUp(backup));

    try (E2db other = E2db.connect(E2dbConfig.of(etcd.clientUrl).withCodec(codec))) {
      assertTrue(other.reindex(other.table(Score.class)) > ROWS);
    }

    assertEquals(0, db.reindex(scores));
  }

  /** Runs an event after it has decoded a number of rows. */
  private record InterruptingCodec(AtomicInteger rows, Runnable event) implements DocumentCodec {
    @Override
    public String name() {
      return DocumentCodec.json().name();
    }

    @Override
    public byte[] encode(Map<String, Object> document) {
      return DocumentCodec.json().encode(document);
    }

    @Override
    public Map<String, Object> decode(byte[] bytes) {
      if (rows.decrementAndGet() == 0) {
        event.run();
      }
      return DocumentCodec.json().decode(bytes);
    }
  }

  @Test
  void theFirstWriteWithAPasswordSucceeds() {
    etcd.etcdctl("user", "add", "root:secret");
    etcd.etcdctl("user", "grant-role", "root", "root");
    etcd.etcdctl("auth", "enable");
    Path file = dir.resolve("backup.db");
    etcd.etcdctl("--user=root:secret", "snapshot", "save", file.toString());
    try (E2db user = E2db.connect(E2dbConfig.of(etcd.clientUrl).withUser("root", "secret"))) {
      E2dbTable<Score> table = user.table(Score.class);
      table.insert(score(0, "lost"));

      new EtcdBackup(etcd, file).restore();

      assertEquals(table.insert(score(0, "new")), table.query().first().orElseThrow());
    }
  }

  /** Runs each event once, when the migration rewrites the row with its ID. */
  private Query<Labelled> migrate(Map<Long, Runnable> events) {
    Map<Long, Runnable> due = new ConcurrentHashMap<>(events);
    Thread dryRun = Thread.currentThread();
    E2dbTable<Labelled> table =
        db.table(
            Labelled.class,
            TableOptions.none()
                .inBackground()
                .migrate(
                    1,
                    row -> {
                      if (!Thread.currentThread().equals(dryRun)) {
                        Optional.ofNullable(due.remove(((Number) row.get("id")).longValue()))
                            .ifPresent(Runnable::run);
                      }
                      row.put("label", row.remove("text"));
                      return row;
                    }));
    assertTrue(db.awaitMigration(table, Duration.ofSeconds(60)));
    assertEquals(Map.of(), due);
    return table.where(Filter.eq(Labelled::label, "kept"));
  }

  @Test
  void pagesAndStreamsContinueIfTheBackupHasTheirRevision() {
    Iterator<Score> stream = scores.query().stream().iterator();
    List<Score> all = scores.all();
    Iterator<String> tokens =
        queries(scores).stream().map(query -> next(query.skip(1).page(2))).toList().iterator();
    scores.update(score(2, "later"));

    restoreAndCatchUp(EtcdBackup.of(etcd));

    List<Score> found = new ArrayList<>();
    stream.forEachRemaining(found::add);
    assertEquals(all, found);
    for (Query<Score> query : queries(scores)) {
      assertEquals(all.subList(3, ROWS), query.page(ROWS, tokens.next()).rows());
    }
  }

  @Test
  void eachConnectionReadsTheEarlierPagesOnlyOnce() {
    try (E2db other = connect()) {
      List<Query<Score>> replicas = List.of(scores.query(), other.table(Score.class).query());
      Page<Score> page = replicas.get(0).page(1);
      long before = rangeRequests();

      for (int i = 0; i < 20; i++) {
        page = replicas.get(i % 2).page(1, next(page));
      }

      assertEquals(21, rangeRequests() - before);
    }
  }

  private long rangeRequests() {
    String name = "etcd_mvcc_range_total ";
    return etcd.get("/metrics")
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToLong(line -> Long.parseLong(line.substring(name.length())))
        .sum();
  }

  private void restoreAndCatchUp(EtcdBackup backup) {
    long reached = revision();
    backup.restore();
    for (long at = revision(); at < reached; at++) {
      etcd.etcdctl("put", "/other", "value");
    }
  }

  private long revision() {
    try (E2db other = connect()) {
      return other.revision();
    }
  }

  private E2db connect() {
    return E2db.connect(E2dbConfig.of(etcd.clientUrl));
  }

  /** Returns queries by key, by index, and with a sort in memory. */
  private static List<Query<Score>> queries(E2dbTable<Score> table) {
    return List.of(
        table.query(), table.query().orderBy(Score::rank), table.query().orderBy(Score::points));
  }

  private static String next(Page<Score> page) {
    return page.next().orElseThrow();
  }

  private static Score score(int id, String text) {
    return new Score(id, id, id, text);
  }
}
