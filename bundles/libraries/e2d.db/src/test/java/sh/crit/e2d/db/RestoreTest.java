package sh.crit.e2d.db;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.cache.Live;
import sh.crit.e2d.db.lock.HeldLock;
import sh.crit.e2d.db.lock.Locks;
import sh.crit.e2d.db.testing.EtcdBackup;
import sh.crit.e2d.db.testing.HoldingProxy;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.db.watch.Changes;
import sh.crit.e2d.db.watch.Watch;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** A cluster is restored from a backup while programs use it. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class RestoreTest {
  private static final TableOptions OPTIONS =
      TableOptions.none().withSecrets(Secret.of("a secret that survives the loss of a cluster"));
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Table("patients")
  @Index(fields = {"ward", "name"})
  record Patient(
      @Id @Increment long id,
      @Encrypted @Unique String number,
      @Unique(holds = Index.Holds.KEY) String email,
      @Index String ward,
      @Encrypted @Index(holds = Index.Holds.KEY) String diagnosis,
      String name) {}

  record Late(@Id int id, String text) {}

  @TempDir private Path dir;
  private RealEtcd etcd;
  private E2db db;
  private E2dbTable<Patient> patients;

  @BeforeAll
  static void requireTheTool() {
    assumeTrue(EtcdBinaries.provided().has("etcdutl"), "etcd 3.4 cannot raise the revision");
  }

  @BeforeEach
  void open() {
    etcd = SharedEtcd.alone(dir);
    db = E2db.connect(E2dbConfig.of(etcd.clientUrl));
    patients = db.table(Patient.class, OPTIONS);
  }

  @AfterEach
  void close() {
    db.close();
    etcd.close();
  }

  private static Patient patient(int i) {
    return new Patient(0, "N-" + i, i + "@example.org", "ward " + i % 3, "D" + i % 5, "P" + i);
  }

  @Test
  void tablesAreRestoredAndWritersContinue() {
    for (int i = 1; i <= 40; i++) {
      patients.insert(patient(i));
    }
    List<Patient> before = patients.all();
    EtcdBackup backup = EtcdBackup.of(etcd);
    patients.insert(patient(41));
    patients.delete(1);
    patients.update(new Patient(2, "N-lost", "lost@example.org", "lost", "lost", "lost"));

    backup.restoreAsE2d();

    assertEquals(before, patients.all());
    assertEquals(13, patients.find(Patient::ward, "ward 0").size());
    assertEquals(8, patients.find(Patient::diagnosis, "D3").size());
    assertEquals(2, patients.findOne(Patient::number, "N-2").orElseThrow().id());
    assertEquals(Optional.empty(), patients.findOne(Patient::email, "lost@example.org"));
    for (Patient taken :
        List.of(
            new Patient(0, "N-7", "new@example.org", "", "", ""),
            new Patient(0, "N-new", "7@example.org", "", "", ""))) {
      E2dbException refusal = assertThrows(E2dbException.class, () -> patients.insert(taken));
      assertEquals(Reason.NOT_UNIQUE, refusal.reason(), refusal::toString);
    }
    // The number of a lost row is assigned again.
    assertEquals(41, patients.insert(patient(42)).id());
    assertTrue(patients.delete(1));
    assertEquals(0, db.reindex(patients));
    try (E2db other = E2db.connect(E2dbConfig.of(etcd.clientUrl))) {
      assertEquals(patients.all(), other.table(Patient.class, OPTIONS).all());
    }
  }

  @Test
  void watchesAndCachesAreResetByARestore() {
    patients.insert(patient(1));
    EtcdBackup backup = EtcdBackup.of(etcd);
    try (Cache<Patient> cache = patients.cache();
        Watch<Patient> watch = patients.query().watch()) {
      assertEquals(1, watch.next(TIMEOUT).orElseThrow().list().size());
      patients.insert(patient(2));
      assertEquals(1, watch.next(TIMEOUT).orElseThrow().list().size());

      backup.restoreAsE2d();

      Changes<Patient> changes = watch.next(TIMEOUT).orElseThrow();
      assertTrue(changes.reset());
      assertEquals(1, changes.list().size());
      assertTrue(cache.awaitRevision(db.revision(), TIMEOUT));
      assertEquals(1, cache.list(patients.query()).size());
    }
  }

  /** As by {@code etcdutl snapshot restore} without options: the cluster keeps its ID. */
  @Test
  void aLowerRevisionOfTheSameClusterIsNoticed() {
    Patient before = patients.insert(patient(1));
    patients.insert(patient(2));
    EtcdBackup backup = EtcdBackup.of(etcd);
    for (int i = 0; i < 20; i++) {
      patients.update(new Patient(1, "N-1", "1@example.org", "lost " + i, "", ""));
    }
    String token = patients.query().page(1).next().orElseThrow();
    try (Cache<Patient> cache = patients.cache();
        Live<Patient> live = patients.live(before);
        Watch<Patient> watch = patients.query().watch()) {
      assertEquals(2, watch.next(TIMEOUT).orElseThrow().list().size());

      backup.restore();

      Changes<Patient> changes = watch.next(TIMEOUT).orElseThrow();
      assertTrue(changes.reset());
      assertEquals(before, changes.list().get(0).row());
      await().atMost(TIMEOUT).until(() -> live.get().equals(before));
      await().atMost(TIMEOUT).until(() -> cache.get(1).equals(Optional.of(before)));
      patients.insert(patient(3));
      assertTrue(cache.awaitRevision(db.revision(), TIMEOUT));
      assertEquals(patients.all(), cache.list(patients.query()));
    }
    E2dbException lost = assertThrows(E2dbException.class, () -> patients.query().page(1, token));
    assertEquals(Reason.COMPACTED, lost.reason(), lost::toString);
  }

  @Test
  void aRaisedRevisionOfTheSameClusterResetsWatchesAndCaches() {
    Patient before = patients.insert(patient(1));
    EtcdBackup backup = EtcdBackup.of(etcd);
    patients.update(new Patient(1, "N-1", "1@example.org", "lost", "", ""));
    try (Cache<Patient> cache = patients.cache();
        Live<Patient> live = patients.live(before);
        Watch<Patient> watch = patients.query().watch()) {
      assertEquals(1, watch.next(TIMEOUT).orElseThrow().list().size());

      backup.restoreAsExport();

      await().atMost(TIMEOUT).until(() -> live.get().equals(before));
      await().atMost(TIMEOUT).until(() -> cache.get(1).equals(Optional.of(before)));
      assertTrue(watch.next(TIMEOUT).orElseThrow().reset());
    }
  }

  @Test
  void aRaisedRevisionOfTheSameClusterRecreatesOnlyLostTables() {
    db.table(Late.class).drop();
    EtcdBackup backup = EtcdBackup.of(etcd);
    E2dbTable<Late> late = db.table(Late.class);
    backup.restoreAsExport();
    db.drop("patients");
    assertEquals(List.of(), late.all());
    assertDropped(patients);
  }

  @Test
  void manyThreadsNoticeARestoreAtOnce() throws Exception {
    patients.insert(patient(1));
    AtomicInteger attempts = new AtomicInteger();
    E2dbConfig config =
        E2dbConfig.of(etcd.clientUrl)
            .withListener(call -> attempts.accumulateAndGet(call.attempts(), Math::max));
    ExecutorService threads = Executors.newFixedThreadPool(32);
    try (E2db busy = E2db.connect(config)) {
      Callable<Long> count = busy.table(Patient.class, OPTIONS)::count;
      EtcdBackup.of(etcd).restoreAsE2d();
      for (Future<Long> rows : threads.invokeAll(Collections.nCopies(128, count))) {
        assertEquals(1, rows.get());
      }
    } finally {
      threads.shutdownNow();
    }
    assertEquals(2, attempts.get());
  }

  @Test
  void aSavedRevisionThatTheClusterHasNotReachedCausesAReset() {
    EtcdBackup backup = EtcdBackup.of(etcd);
    for (int i = 1; i <= 20; i++) {
      patients.insert(patient(i));
    }
    long saved = db.revision();
    backup.restore("--initial-cluster-token=restored");
    patients.insert(patient(1));
    try (Watch<Patient> watch = patients.query().watch(saved)) {
      Changes<Patient> changes = watch.next(TIMEOUT).orElseThrow();
      assertTrue(changes.reset());
      assertEquals(1, changes.list().size());
    }
  }

  private void advanceRevision() {
    for (int i = 1; i <= 20; i++) {
      patients.insert(patient(i));
    }
  }

  private static void assertDropped(E2dbTable<?> table) {
    assertEquals(Reason.SCHEMA_DIFFERS, assertThrows(E2dbException.class, table::all).reason());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDroppedTableStaysDropped(boolean asE2d) {
    E2dbTable<Late> late = db.table(Late.class);
    db.drop("late");
    EtcdBackup backup = EtcdBackup.of(etcd);
    advanceRevision();
    if (asE2d) {
      backup.restoreAsE2d();
    } else {
      backup.restore();
    }
    db.drop("patients");
    assertDropped(late);
    assertDropped(patients);
    assertEquals(List.of(), db.tables());
  }

  /** e2db 1.0.0 drops a table without a tombstone. */
  @Test
  void aDropWithoutATombstoneIsNotTakenForARestore() {
    E2dbTable<Late> late = db.table(Late.class);
    etcd.etcdctl("del", "/e2db/default/table/late");
    assertDropped(late);
    EtcdBackup.of(etcd).restoreAsE2d();
    assertDropped(late);
    assertEquals(0, patients.count());
    etcd.etcdctl("del", "/e2db/default/table/patients");
    assertDropped(patients);
  }

  @Test
  void theTombstoneOfAPreviousTableIsIgnored() {
    db.table(Late.class).drop();
    EtcdBackup backup = EtcdBackup.of(etcd);
    E2dbTable<Late> late = db.table(Late.class);
    backup.restoreAsE2d();
    assertEquals(List.of(), late.all());
  }

  @Test
  void aLostTableIsNoticedAfterTheRevisionHasCaughtUp() {
    EtcdBackup backup = EtcdBackup.of(etcd);
    E2dbTable<Late> late = db.table(Late.class);
    late.insert(new Late(1, "lost"));
    try (Watch<Late> watch = late.query().watch()) {
      assertEquals(1, watch.next(TIMEOUT).orElseThrow().list().size());
      backup.restore();
      advanceRevision();
      assertEquals(List.of(), late.all());
      assertTrue(watch.next(TIMEOUT).orElseThrow().reset());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostWriteIsNoticedAfterTheRevisionHasCaughtUp(boolean bumped) throws Exception {
    Late before = db.table(Late.class).insert(new Late(1, "kept"));
    EtcdBackup backup = EtcdBackup.of(etcd);
    try (HoldingProxy proxy = new HoldingProxy(etcd.clientUrl);
        E2db distant = E2db.connect(E2dbConfig.of(proxy.url()))) {
      E2dbTable<Late> late = distant.table(Late.class);
      late.update(new Late(1, "lost"));
      try (Cache<Late> cache = late.cache();
          Live<Late> live = late.live(before);
          Watch<Late> watch = late.query().watch()) {
        assertTrue(watch.next(TIMEOUT).orElseThrow().reset());
        proxy.cut();
        if (bumped) {
          backup.restore("--bump-revision=1000", "--mark-compacted");
        } else {
          backup.restore();
        }
        advanceRevision();
        advanceTerm();
        proxy.mend();

        await().atMost(TIMEOUT).until(() -> live.get().equals(before));
        await().atMost(TIMEOUT).until(() -> cache.get(1).equals(Optional.of(before)));
        assertEquals(before, watch.next(TIMEOUT).orElseThrow().list().get(0).row());
        for (String text : List.of("first", "second")) {
          proxy.cut();
          db.table(Late.class).update(new Late(1, text));
          proxy.mend();
          assertFalse(watch.next(TIMEOUT).orElseThrow().reset());
        }
      }
    }
  }

  @Test
  void aStalledConnectionToAProxyIsReplaced() throws Exception {
    try (HoldingProxy proxy = new HoldingProxy(etcd.clientUrl);
        E2db distant = E2db.connect(E2dbConfig.of(proxy.url()).withFixedEndpoints())) {
      long revision = distant.revision();
      proxy.stall();
      assertEquals(revision, distant.revision());
    }
  }

  private void advanceTerm() {
    etcd.kill();
    etcd.foundAlone().awaitServing();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lost update", "lost delete", "hidden insert", "hidden delete"})
  void aWatchFromASavedRevisionNoticesReusedRevisions(String change) throws Exception {
    E2dbTable<Late> late = db.table(Late.class);
    late.insert(new Late(1, "kept"));
    try (HoldingProxy proxy = new HoldingProxy(etcd.clientUrl);
        E2db distant = E2db.connect(E2dbConfig.of(proxy.url()));
        Watch<Late> watch = distant.table(Late.class).query().watch(db.revision())) {
      late.insert(new Late(2, "kept"));
      assertFalse(watch.next(TIMEOUT).orElseThrow().reset());
      EtcdBackup backup = EtcdBackup.of(etcd);
      switch (change) {
        case "lost update" -> late.update(new Late(1, "lost"));
        case "lost delete" -> late.delete(1);
        default -> {
          // The watch moves past a compaction without seeing any change.
          proxy.cut();
          advanceRevision();
          etcd.etcdctl("compact", Long.toString(db.revision()));
          proxy.mend();
        }
      }
      long reached = db.revision();
      await()
          .pollInSameThread()
          .atMost(TIMEOUT)
          .until(() -> {
            assertFalse(watch.next(Duration.ofMillis(50)).filter(Changes::reset).isPresent());
            return watch.revision() >= reached;
          });
      proxy.cut();
      backup.restore();
      if (change.equals("hidden insert")) {
        late.insert(new Late(3, "new"));
      } else if (change.equals("hidden delete")) {
        late.delete(1);
      }
      advanceRevision();
      proxy.mend();

      Changes<Late> next = watch.next(TIMEOUT).orElseThrow();
      assertTrue(next.reset());
      assertEquals(late.all(), next.list().stream().map(one -> one.row()).toList());
    }
  }

  @Test
  void aLiveRowMissesNoValueWhenItReconnectsWithoutARestore() throws Exception {
    E2dbTable<Late> late = db.table(Late.class);
    Late first = late.insert(new Late(1, "0"));
    List<String> seen = new CopyOnWriteArrayList<>();
    try (HoldingProxy proxy = new HoldingProxy(etcd.clientUrl);
        E2db distant = E2db.connect(E2dbConfig.of(proxy.url()));
        Live<Late> live = distant.table(Late.class).live(first)) {
      live.onChange(row -> seen.add(row.text()));
      for (List<String> texts : List.of(List.of("1", "2"), List.of("3", "4"))) {
        proxy.cut();
        texts.forEach(text -> late.update(new Late(1, text)));
        proxy.mend();
        await().atMost(TIMEOUT).until(() -> seen.contains(texts.get(1)));
      }
    }
    assertEquals(List.of("0", "1", "2", "3", "4"), seen);
  }

  /** The long leases are not renewed during the test, so no renewal reports their loss. */
  @Test
  void aWaiterWhoseTicketWasLostJoinsTheQueueAgain() throws Exception {
    EtcdBackup backup = EtcdBackup.of(etcd);
    Locks locks = db.locks(Duration.ofHours(1));
    assertTrue(locks.acquire("nightly", TIMEOUT).isPresent());
    CompletableFuture<HeldLock> waiter =
        CompletableFuture.supplyAsync(
            () -> locks.acquire("nightly", TIMEOUT.multipliedBy(4)).orElseThrow(),
            Thread.ofPlatform().daemon()::start);
    await().atMost(TIMEOUT).until(() -> tickets() == 2);
    backup.restoreAsE2d();
    HeldLock lock = waiter.get();
    db.execute(tx -> tx.holding(lock));
    assertEquals(1, tickets());
  }

  private long tickets() {
    return etcd.etcdctl("get", "--prefix", "--keys-only", "/e2db/default/lock/")
        .lines()
        .filter(line -> !line.isBlank())
        .count();
  }

  @Test
  void locksAndRowsNewerThanTheBackupAreGone() {
    EtcdBackup backup = EtcdBackup.of(etcd);
    E2dbTable<Late> late = db.table(Late.class);
    late.insert(new Late(1, "lost"));
    try (HeldLock lock = db.locks().acquire("nightly", TIMEOUT).orElseThrow()) {
      backup.restoreAsE2d();
      E2dbException lost =
          assertThrows(
              E2dbException.class,
              () ->
                  db.execute(tx -> {
                    tx.holding(lock);
                    tx.in(patients).insert(patient(1));
                  }));
      assertEquals(Reason.LOCK_LOST, lost.reason(), lost::toString);
    }
    late.insert(new Late(2, "new"));
    assertEquals(List.of(new Late(2, "new")), late.all());
    assertTrue(db.locks().acquire("nightly", TIMEOUT).isPresent());
  }
}
