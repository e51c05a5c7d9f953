package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Replay;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.BackupProblems;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.spi.storage.StorageProvider;

/** The store has intact changes that etcd refuses, here the deletion of a key that never was. */
class UnreplayableChangesTest {
  @TempDir Path dir;
  private World world;
  private String base;
  private long works;
  private BackupNode node;

  @BeforeEach
  void record() throws Exception {
    world = new World(dir, EveryStepTest.forms().get(0));
    base = world.backup().id();
    world.record(2);
    node = world.node();
    assertFalse(node.service().testRestore("", line -> {}).backup().drilled().isEmpty());
    world.change();
    works = world.etcd.revision;
    world.etcd.set("never written", null);
    world.record(1);
  }

  private String lastWorking() {
    return base + "@" + works;
  }

  private E2dException failedRestore(Backups offers) throws E2dException {
    String newest = offers.newest().orElseThrow().id();
    return assertThrows(E2dException.class, () -> offers.fetch(newest, dir.resolve("to")));
  }

  @Test
  void nothingLessIsOfferedUntilTheOperatorChoosesIt() throws Exception {
    String told = failedRestore(node.offers()).getMessage();

    assertEquals(1, told.lines().count());
    assertTrue(told.endsWith("without the later writes: e2d restore " + lastWorking()), told);
    assertEquals(told, assertThrows(E2dException.class, node.offers()::newest).getMessage());
    assertEquals(Optional.of(lastWorking()), node.offers().withheld());

    node.offers().release(lastWorking());

    Backups.Offer offer = node.offers().newest().orElseThrow();
    assertEquals(lastWorking(), offer.id());
    assertTrue(offer.index() <= 40 + works, "it claims no more of the log than it has");
    assertEquals(world.etcd.at(works), world.fetched(node, offer.id()));
    assertTrue(node.warnings().toString().contains("without the later writes"));
  }

  @Test
  void theOperatorMayChooseLessButNotMore() throws Exception {
    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, failedRestore(node.offers()).code());

    node.offers().release(base + "@" + (works + 1));
    assertThrows(E2dException.class, node.offers()::newest);
    node.offers().release(base);

    assertEquals(base, node.offers().newest().orElseThrow().id());
  }

  @Test
  void aRefusedRevisionIsNotTriedAgain() throws Exception {
    String told = failedRestore(node.offers()).getMessage();
    world.timing.pass(Duration.ofHours(1));

    assertEquals(told, assertThrows(E2dException.class, node.offers()::newest).getMessage());
  }

  @Test
  void aFaultOfTheMachineIsTriedAgainAfterAPause() throws Exception {
    world.backup();
    world.record(2);
    AtomicBoolean full = new AtomicBoolean(true);
    InvocationHandler onAFullDisk =
        (proxy, method, arguments) -> {
          Replay replay = (Replay) method.invoke(world.etcd, arguments);
          return proxy(
              Replay.class,
              (same, call, values) -> {
                if (full.get() && call.getName().equals("apply")) {
                  throw new E2dException(ErrorCode.FAILED, "etcd.replay", "", "no space left");
                }
                return call.invoke(replay, values);
              });
        };
    BackupNode restoring = node(proxy(EtcdChanges.class, onAFullDisk));
    assertTrue(failedRestore(restoring.offers()).getMessage().contains("no space left"));
    assertThrows(E2dException.class, restoring.offers()::newest);

    full.set(false);
    world.timing.pass(Duration.ofMinutes(2));

    String newest = restoring.offers().newest().orElseThrow().id();
    assertEquals(world.etcd.at(world.etcd.revision), world.fetched(restoring, newest));
    assertEquals(Optional.empty(), restoring.offers().withheld());
  }

  private BackupNode node(EtcdChanges changes) {
    Stores stores = new Stores();
    stores.add(
        proxy(
            StorageProvider.class,
            (proxy, method, arguments) ->
                method.getName().equals("accepts") ? true : new MemoryStore(world.store)));
    ModelEtcd etcd = world.etcd;
    return new BackupNode(
        new BackupSettings(
            World.URL,
            Duration.ofMinutes(5),
            world.form,
            SampleSnapshots.keys(),
            new NodeFiles(dir.resolve("data")),
            FakeEtcd.ENDPOINT,
            Duration.ZERO,
            Bench.DEFAULT_RETENTION,
            Duration.ZERO,
            false,
            Duration.ZERO,
            false,
            new NodeFiles(dir.resolve("data")).database(),
            Optional.empty(),
            FileSettings.OFF,
            InheritedEncryption.DECIDED,
            StoreSlot.only()),
        new NodeParts(
            stores,
            etcd,
            etcd,
            etcd,
            changes,
            SampleSnapshots.CIPHER,
            () -> true,
            () -> "n1",
            () -> "",
            Disks.SYSTEM,
            false),
        1,
        world.timing,
        new Random(1));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  @Test
  void aStandbyBeginsWithWhatWorks() throws Exception {
    Backups followed = node.replication().backups(World.URL);

    assertFalse(failedRestore(followed).getMessage().contains("e2d restore"));

    assertEquals(lastWorking(), followed.newest().orElseThrow().id());
  }

  @Test
  void aRestoreIntoADirectoryOffersItsOwnCommand() throws Exception {
    Path to = dir.resolve("alone");
    String told =
        assertThrows(E2dException.class, () -> node.service().unpack("", null, to, line -> {}))
            .getMessage();

    assertTrue(told.endsWith("e2d restore --to " + to + " " + lastWorking()), told);
    assertFalse(Files.exists(to));
    assertEquals(works, node.service().unpack(lastWorking(), null, to, line -> {}).revision());
  }

  @Test
  void aFailedRestoreTestIsListedAsSuchAndMakesAFullBackup() throws Exception {
    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, failedRestore(node.offers()).code());
    world.timing.pass(Duration.ofMinutes(1));

    assertThrows(E2dException.class, () -> node.service().testRestore("", line -> {}));

    assertEquals(1, node.warnings().stream().filter(w -> w.contains("test failed")).count());
    BackupView failed = world.list().get(1);
    assertEquals(base, failed.id());
    assertEquals("", failed.drilled(), "the test that it passed before no longer counts");
    assertTrue(failed.problem().startsWith(BackupProblems.TEST_FAILED), failed.problem());
    assertFalse(failed.verified().isEmpty(), "the backup itself is intact");
    String newest = node.offers().newest().orElseThrow().id();
    assertEquals(world.etcd.at(world.etcd.revision), world.fetched(node, newest));
    assertEquals(world.etcd.revision, node.service().testRestore("", line -> {}).revision());
    assertTrue(node.warnings().toString().contains("a restore test failed"));
  }

  @Test
  void damageThatATestFindsIsOneWarning() {
    world.store.objects.keySet().removeIf(name -> name.contains("/00000001-"));
    BackupNode testing = world.node();

    assertThrows(E2dException.class, () -> testing.service().testRestore("", line -> {}));

    assertEquals(1, testing.warnings().size(), testing.warnings().toString());
  }

  @Test
  void theLossOfTheFirstChunkIsNotPassedOver() throws Exception {
    world.store.objects.keySet().removeIf(name -> name.contains("/00000001-"));
    BackupNode restoring = world.node();

    assertEquals(base, restoring.offers().newest().orElseThrow().id());
    assertTrue(restoring.warnings().toString().contains("cannot be restored"));
    assertThrows(E2dException.class, () -> restoring.service().testRestore("", line -> {}));
  }
}
