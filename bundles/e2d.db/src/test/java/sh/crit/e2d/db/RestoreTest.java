package sh.crit.e2d.db;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.cache.Live;
import sh.crit.e2d.db.lock.HeldLock;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.db.watch.Changes;
import sh.crit.e2d.db.watch.Watch;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** A cluster is restored from a backup while programs use it. */
@Tag("long")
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

  private Path backup() {
    Path snapshot = dir.resolve("backup.db");
    etcd.etcdctl("snapshot", "save", snapshot.toString());
    return snapshot;
  }

  /** Does what e2d does after each restore. */
  private void restore(Path snapshot) {
    putBack(
        snapshot,
        "--initial-cluster-token=restored",
        "--bump-revision=1000000",
        "--mark-compacted");
    etcd.etcdctl("del", "--prefix", "/_e2d");
  }

  private void putBack(Path snapshot, String... options) {
    etcd.kill();
    try {
      Files.move(etcd.dataDir, dir.resolve("lost"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> all = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString()));
    all.add("--data-dir=" + etcd.dataDir);
    all.add("--name=" + etcd.name);
    all.add("--initial-cluster=" + etcd.founder());
    all.add("--initial-advertise-peer-urls=" + etcd.peerUrl);
    all.addAll(List.of(options));
    etcd.tool("etcdutl", all.toArray(String[]::new));
    etcd.foundAlone().awaitServing();
  }

  @Test
  void tablesAreRestoredAndWritersContinue() {
    for (int i = 1; i <= 40; i++) {
      patients.insert(patient(i));
    }
    List<Patient> before = patients.all();
    Path snapshot = backup();
    patients.insert(patient(41));
    patients.delete(1);
    patients.update(new Patient(2, "N-lost", "lost@example.org", "lost", "lost", "lost"));

    restore(snapshot);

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
    Path snapshot = backup();
    try (Cache<Patient> cache = patients.cache();
        Watch<Patient> watch = patients.query().watch()) {
      assertEquals(1, watch.next(TIMEOUT).orElseThrow().list().size());
      patients.insert(patient(2));
      assertEquals(1, watch.next(TIMEOUT).orElseThrow().list().size());

      restore(snapshot);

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
    Path snapshot = backup();
    for (int i = 0; i < 20; i++) {
      patients.update(new Patient(1, "N-1", "1@example.org", "lost " + i, "", ""));
    }
    String token = patients.query().page(1).next().orElseThrow();
    try (Cache<Patient> cache = patients.cache();
        Live<Patient> live = patients.live(before);
        Watch<Patient> watch = patients.query().watch()) {
      assertEquals(2, watch.next(TIMEOUT).orElseThrow().list().size());

      putBack(snapshot);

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
  void aSavedRevisionThatTheClusterHasNotReachedCausesAReset() {
    Path snapshot = backup();
    for (int i = 1; i <= 20; i++) {
      patients.insert(patient(i));
    }
    long saved = db.revision();
    putBack(snapshot, "--initial-cluster-token=restored");
    patients.insert(patient(1));
    try (Watch<Patient> watch = patients.query().watch(saved)) {
      Changes<Patient> changes = watch.next(TIMEOUT).orElseThrow();
      assertTrue(changes.reset());
      assertEquals(1, changes.list().size());
    }
  }

  @Test
  void locksAndTablesNewerThanTheBackupAreGone() {
    Path snapshot = backup();
    E2dbTable<Late> late = db.table(Late.class);
    late.insert(new Late(1, "lost"));
    try (HeldLock lock = db.locks().acquire("nightly", TIMEOUT).orElseThrow()) {
      restore(snapshot);
      E2dbException lost =
          assertThrows(
              E2dbException.class,
              () ->
                  db.execute(
                      tx -> {
                        tx.holding(lock);
                        tx.in(patients).insert(patient(1));
                      }));
      assertEquals(Reason.LOCK_LOST, lost.reason(), lost::toString);
    }
    E2dbException gone =
        assertThrows(E2dbException.class, () -> late.insert(new Late(2, "nowhere")));
    assertEquals(Reason.SCHEMA_DIFFERS, gone.reason(), gone::toString);
    assertFalse(db.table(Late.class).get(1).isPresent());
    assertTrue(db.locks().acquire("nightly", TIMEOUT).isPresent());
  }
}
