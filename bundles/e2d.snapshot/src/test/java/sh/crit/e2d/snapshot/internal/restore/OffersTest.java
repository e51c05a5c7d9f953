package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;

/** The backups that core is offered to restore a cluster. */
class OffersTest {
  @TempDir Path dir;

  private Path to() {
    return dir.resolve("restored");
  }

  private static void flip(Path file) throws Exception {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  void onlyAnEmptyStoreOffersNothing() throws Exception {
    Bench bench = new Bench(dir);
    assertEquals(Optional.empty(), bench.node().offers().newest());
    Files.createDirectories(bench.history());
    assertEquals(Optional.empty(), bench.node().offers().newest());
    BackupView made = bench.backup(bench.node(), 7);

    Backups.Offer offer = bench.node().offers().newest().orElseThrow();

    assertEquals(
        new Backups.Offer(made.id(), 7, bench.timing.instant(), true, 0xc1, 3, 47, 0), offer);
  }

  @Test
  void anUnreachableStoreIsNotEmpty() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 7);
    BackupNode warm = bench.node();
    warm.offers().newest();
    for (int call = 1; call <= 3; call++) {
      bench.faults.calls.clear();
      bench.faults.failsAt = call;
      assertThrows(E2dException.class, () -> bench.node().offers().newest(), "call " + call);
    }
    Bench without = new Bench(dir.resolve("other"));
    without.stores.remove(null);
    BackupNode none =
        new BackupNode(
            settings("s3://bucket/etcd.snapshot"),
            new NodeParts(
                new Stores(),
                bench.etcd,
                bench.etcd,
                bench.restore,
                bench.changes,
                SampleSnapshots.CIPHER,
                () -> true,
                () -> "",
                () -> "",
                Disks.SYSTEM,
                false),
            1,
            bench.timing,
            new java.util.Random(1));
    E2dException thrown = assertThrows(E2dException.class, () -> none.offers().newest());
    assertEquals(
        "snapshot.file: no storage bundle supports 's3://bucket/etcd.snapshot'; waiting for a plugin in plugins/",
        thrown.getMessage());
  }

  private sh.crit.e2d.snapshot.internal.config.BackupSettings settings(String url) {
    return new sh.crit.e2d.snapshot.internal.config.BackupSettings(
        url,
        Duration.ofMinutes(5),
        BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.NONE),
        SampleSnapshots.keys(Optional.empty()),
        new sh.crit.e2d.internal.files.NodeFiles(dir),
        FakeEtcd.ENDPOINT,
        Duration.ZERO,
        Bench.DEFAULT_RETENTION,
        Duration.ZERO,
        false,
        Duration.ZERO,
        false,
        new sh.crit.e2d.internal.files.NodeFiles(dir).database(),
        Optional.empty(),
        FileSettings.OFF,
        InheritedEncryption.DECIDED,
        StoreSlot.only());
  }

  @Test
  void aStoreWithAnIncompleteBackupIsNotEmpty() throws Exception {
    Bench bench = new Bench(dir);
    Files.createDirectories(bench.history());
    Files.writeString(bench.history("20261123T100000Z-7-00000001", ".db"), "half");

    E2dException thrown = assertThrows(E2dException.class, () -> bench.node().offers().newest());

    assertTrue(thrown.getMessage().endsWith("one was never completed"));
    assertEquals(List.of(), bench.node().service().list());
  }

  @Test
  void theBackupOfTheGoProgramIsOffered() throws Exception {
    Bench bench = new Bench(dir);
    Files.createDirectories(bench.folder);
    byte[] database = FakeEtcd.database(0xc0, 5, 8);
    Files.write(
        bench.newest(),
        SampleSnapshots.backup(
            BackupFormat.unpadded(BackupFormat.Family.E2D, true, CompressionSettings.NONE),
            SampleSnapshots.withHash(database)));
    BackupNode node = bench.node();

    Backups.Offer offer = node.offers().newest().orElseThrow();
    Backups.Fetched fetched = node.offers().fetch(offer.id(), to());

    assertTrue(offer.id().startsWith("newest-"), offer.id());
    assertEquals(0, offer.revision());
    assertFalse(offer.verified());
    assertEquals(
        new Backups.Fetched(false, database.length, Optional.empty()), fetched, "of no known time");
    assertEquals(database.length, Files.size(to()));
  }

  /** Only the history counts; an operation adds such an object to it. */
  @Test
  void anObjectOfAnotherProgramIsOfferedOnlyWhereThereIsNoHistory() throws Exception {
    Bench bench = new Bench(dir);
    Files.write(bench.newest(), FakeEtcd.database(0xc1, 9, 8));
    String id = bench.node().offers().newest().orElseThrow().id();
    Files.writeString(bench.newest(), "no backup at all");
    BackupNode node = bench.node();
    E2dException other = assertThrows(E2dException.class, () -> node.offers().fetch(id, to()));
    assertEquals(ErrorCode.NOT_FOUND, other.code(), "nodes that agreed on it must not get another");
    String garbage = node.offers().newest().orElseThrow().id();
    assertThrows(E2dException.class, () -> node.offers().fetch(garbage, to()));
    E2dException none = assertThrows(E2dException.class, () -> node.offers().newest());
    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, none.code());

    BackupView made = bench.backup(bench.node(), 7);
    Files.write(bench.newest(), FakeEtcd.database(0xc1, 10, 8));
    assertEquals(made.id(), bench.node().offers().newest().orElseThrow().id());
    bench.node().offers().fetch("newest", to());
    assertEquals(8 * 4096, Files.size(to()), "it can be fetched by its ID");
  }

  /** Anybody who can write to the store could choose the cluster's content. */
  @Test
  void aPlainBackupWaitsForAnOrderWhereBackupsAreEncrypted() throws Exception {
    Bench bench = new Bench(dir);
    BackupView plain = bench.backup(bench.node(), 7);
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    BackupOffers offers = bench.node().offers();
    E2dException thrown = assertThrows(E2dException.class, offers::newest);
    assertTrue(thrown.getMessage().startsWith(plain.url() + ": is not encrypted"));
    assertTrue(thrown.getMessage().endsWith("e2d restore " + plain.id()), thrown.getMessage());
    offers.release(offers.withheld().orElseThrow());
    assertEquals(plain.id(), offers.newest().orElseThrow().id());

    BackupView sealed = bench.backup(bench.node(), 7);
    assertEquals("sealed", sealed.encryption(), "made again, although nothing has changed");
    assertEquals(sealed.id(), bench.node().offers().newest().orElseThrow().id());
    Files.delete(bench.newest());
    Bench foreign = new Bench(dir.resolve("foreign"));
    foreign.form = bench.form;
    Files.write(foreign.newest(), FakeEtcd.database(0xc1, 10, 8));
    assertThrows(E2dException.class, () -> foreign.node().offers().newest());
  }

  @Test
  void anEarlierBackupIsOfferedInsteadOfADamagedOne() throws Exception {
    Bench bench = new Bench(dir);
    BackupView first = bench.backup(bench.node(), 7);
    BackupView second = bench.backup(bench.node(), 8);
    flip(bench.history(second.id(), ".db"));
    Files.delete(bench.newest());
    BackupNode node = bench.node();

    E2dException damaged =
        assertThrows(E2dException.class, () -> node.offers().fetch(second.id(), to()));
    Backups.Offer next = node.offers().newest().orElseThrow();
    flip(bench.history(first.id(), ".db"));
    assertThrows(E2dException.class, () -> node.offers().fetch(first.id(), to()));
    E2dException none = assertThrows(E2dException.class, () -> node.offers().newest());

    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, damaged.code());
    assertTrue(Files.notExists(to()));
    assertEquals(first.id(), next.id());
    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, none.code());
    assertTrue(none.getMessage().contains(damaged.getMessage()), none.getMessage());
    assertTrue(node.warnings().stream().anyMatch(w -> w.contains(damaged.getMessage())));
    assertEquals(second.id(), bench.node().offers().newest().orElseThrow().id(), "by this process");
  }

  /** There are two copies of the newest one. */
  @Test
  void aDamagedBackupIsReadFromItsPublishedCopy() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 7);
    BackupView second = bench.backup(bench.node(), 8);
    flip(bench.history(second.id(), ".db"));
    BackupNode node = bench.node();

    node.offers().fetch(second.id(), to());

    assertTrue(Files.size(to()) > 0);
    assertEquals(second.id(), node.offers().newest().orElseThrow().id());
  }

  /** Problems that only etcd's tool finds do not show while the backup is fetched. */
  @Test
  void anEarlierBackupIsOfferedInsteadOfARejectedOne() throws Exception {
    Bench bench = new Bench(dir);
    BackupView first = bench.backup(bench.node(), 7);
    BackupView second = bench.backup(bench.node(), 8);
    BackupNode node = bench.node();

    node.offers().reject(second.id(), "page 2 is invalid");

    assertEquals(first.id(), node.offers().newest().orElseThrow().id());
    assertTrue(node.warnings().get(0).contains("page 2 is invalid"), node.warnings().toString());
  }

  /** The key must be corrected; an older backup without encryption would mean lost data. */
  @Test
  void aWrongKeyLeadsToNoEarlierBackup() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 7);
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    BackupView sealed = bench.backup(bench.node(), 8);
    bench.caKey = SampleSnapshots.OTHER_KEY;
    BackupNode node = bench.node();

    E2dException thrown =
        assertThrows(E2dException.class, () -> node.offers().fetch(sealed.id(), to()));

    assertEquals(ErrorCode.WRONG_KEY, thrown.code());
    assertTrue(Files.notExists(to()));
    assertEquals(sealed.id(), node.offers().newest().orElseThrow().id());
  }

  /** That format has no key ID, but the catalog does. */
  @Test
  void aWrongKeyLeadsToNoEarlierBackupInTheGoProgramsFormat() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 7);
    bench.form = BackupFormat.unpadded(BackupFormat.Family.E2D, true, CompressionSettings.NONE);
    BackupView sealed = bench.backup(bench.node(), 8);
    bench.caKey = Optional.of(SampleSnapshots.newRsaKey(dir.resolve("other.pem")));
    BackupNode node = bench.node();

    E2dException fetched =
        assertThrows(E2dException.class, () -> node.offers().fetch(sealed.id(), to()));
    E2dException verified =
        assertThrows(E2dException.class, () -> node.service().verify("", line -> {}));

    assertEquals(ErrorCode.WRONG_KEY, fetched.code());
    assertTrue(fetched.getMessage().contains(sealed.keyId()), fetched.getMessage());
    assertTrue(
        fetched.getMessage().contains(SampleSnapshots.keyId(bench.caKey.orElseThrow())),
        fetched.getMessage());
    assertEquals(ErrorCode.WRONG_KEY, verified.code());
    assertEquals(sealed.verified(), node.service().list().get(0).verified());
    assertEquals(sealed.id(), node.offers().newest().orElseThrow().id());
  }

  /**
   * Without the catalog a wrong key cannot be distinguished from damage, so no older backup is
   * used.
   */
  @Test
  void aBackupWithAnUnknownKeyIsOfferedAgain() throws Exception {
    Bench bench = new Bench(dir);
    Files.write(
        bench.newest(),
        SampleSnapshots.backup(
            BackupFormat.unpadded(BackupFormat.Family.E2D, true, CompressionSettings.NONE),
            SampleSnapshots.withHash(FakeEtcd.database(0xc1, 9, 32))));
    bench.caKey = Optional.of(SampleSnapshots.newRsaKey(dir.resolve("other.pem")));
    BackupNode node = bench.node();
    String id = node.offers().newest().orElseThrow().id();

    E2dException thrown = assertThrows(E2dException.class, () -> node.offers().fetch(id, to()));

    assertEquals(ErrorCode.WRONG_KEY, thrown.code());
    assertTrue(thrown.getMessage().contains("set caKey"), thrown.getMessage());
    assertTrue(thrown.getMessage().contains("away"), thrown.getMessage());
    assertEquals(id, node.offers().newest().orElseThrow().id());
    bench.caKey = SampleSnapshots.KEY;
    flip(bench.newest());
    BackupNode fixed = bench.node();
    String other = fixed.offers().newest().orElseThrow().id();
    E2dException damaged =
        assertThrows(E2dException.class, () -> fixed.offers().fetch(other, to()));
    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, damaged.code(), "it begins like a database");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "null", "{", "[]", "{\"schema\":2}", "{\"schema\":1}", "{\"schema\":\"x\"}"})
  void aBrokenSidecarHidesNoOtherBackup(String content) throws Exception {
    Bench bench = new Bench(dir);
    BackupView first = bench.backup(bench.node(), 7);
    BackupView second = bench.backup(bench.node(), 8);
    BackupView third = bench.backup(bench.node(), 9);
    Files.writeString(bench.history(second.id(), ".json"), content);
    BackupNode node = bench.node();

    List<BackupView> list = node.service().list();
    assertEquals(
        List.of(third.id(), second.id(), first.id()), list.stream().map(BackupView::id).toList());
    assertEquals("", list.get(1).sha256(), "only its name is known");
    assertTrue(
        node.warnings().stream()
            .anyMatch(w -> w.contains(bench.history(second.id(), ".json").toString())),
        () -> node.warnings().toString());
    bench.timing.pass(Duration.ofDays(400));
    bench.backup(node, 10);
    assertTrue(Files.exists(bench.history(second.id(), ".db")), "nothing unknown is deleted");

    Files.writeString(bench.history(third.id(), ".json"), content);
    assertEquals(10, bench.node().offers().newest().orElseThrow().revision());
  }

  @Test
  void aBackupWithABrokenSidecarIsRestored() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 7);
    BackupView second = bench.backup(bench.node(), 8);
    Files.writeString(bench.history(second.id(), ".json"), "{}");
    BackupNode node = bench.node();
    Backups.Offer offer = node.offers().newest().orElseThrow();
    node.offers().fetch(offer.id(), to());

    assertEquals(second.id(), offer.id());
    assertEquals(8, offer.revision());
  }

  @Test
  void aBackupWithAMissingOrTruncatedObjectIsNotListed() throws Exception {
    Bench bench = new Bench(dir);
    BackupView first = bench.backup(bench.node(), 7);
    BackupView second = bench.backup(bench.node(), 8);
    BackupView third = bench.backup(bench.node(), 9);
    Files.delete(bench.history(first.id(), ".db"));
    Files.write(bench.history(second.id(), ".db"), new byte[100]);
    BackupNode node = bench.node();

    assertEquals(List.of(third.id()), node.service().list().stream().map(BackupView::id).toList());
    assertEquals(2, node.warnings().size(), () -> node.warnings().toString());
  }

  @Test
  void fetchingReplacesNoFile() throws Exception {
    Bench bench = new Bench(dir);
    BackupView made = bench.backup(bench.node(), 7);
    Files.writeString(to(), "mine");

    E2dException there =
        assertThrows(E2dException.class, () -> bench.node().offers().fetch(made.id(), to()));
    E2dException unknown =
        assertThrows(E2dException.class, () -> bench.node().offers().fetch("x", dir.resolve("y")));

    assertEquals(ErrorCode.PRECONDITION_FAILED, there.code());
    assertEquals("mine", Files.readString(to()));
    assertEquals(ErrorCode.NOT_FOUND, unknown.code());
  }

  @Test
  void aFailedFetchLeavesNoFile() throws Exception {
    Bench bench = new Bench(dir);
    BackupView made = bench.backup(bench.node(), 7);
    int calls = 0;
    boolean failed = true;
    while (failed) {
      bench.faults.calls.clear();
      bench.faults.failsAt = ++calls;
      try {
        bench.node().offers().fetch(made.id(), to());
        failed = bench.faults.calls.size() >= calls;
        // The metadata of a backup is optional.
        Files.delete(to());
      } catch (E2dException e) {
        assertTrue(Files.notExists(to()), bench.faults.calls::toString);
      }
    }
    assertTrue(calls > 6, "calls: " + calls);
  }
}
