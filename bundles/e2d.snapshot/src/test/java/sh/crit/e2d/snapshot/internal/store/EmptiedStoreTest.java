package sh.crit.e2d.snapshot.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** A store that had backups and is empty has lost them, or is not mounted. */
class EmptiedStoreTest {
  @TempDir Path dir;

  /** Leaves the bare directory, like a missing mount. */
  private static void unmount(Bench bench) throws Exception {
    Files.walkFileTree(
        bench.folder,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes what)
              throws java.io.IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  /** For example by a bucket's lifecycle rule. */
  @Test
  void aHealthyClusterStoresTheNextBackup() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 7);
    unmount(bench);
    BackupNode node = bench.node();
    BackupView made = bench.backup(node, 7);

    assertEquals(made.id(), bench.node().offers().newest().orElseThrow().id());
    assertTrue(node.warnings().stream().anyMatch(w -> w.contains("mount")), "told");
    bench.timing.pass(Duration.ofDays(2));
    bench.backup(node, 8);
    assertEquals(List.of(), node.warnings(), "for a day");
  }

  @Test
  void theNextBackupIsMadeAtOnce() throws Exception {
    Bench bench = new Bench(dir);
    bench.interval = Duration.ofHours(6);
    bench.node().start();
    bench.timing.pass(Duration.ofMinutes(2));
    unmount(bench);
    bench.timing.pass(Duration.ofMinutes(7));

    assertEquals(1, bench.node().service().list().size());
  }

  /** Its backups stay in the list, but cannot be read for hours. */
  @Test
  void anUnchangedClusterIsBackedUpAgainWhenItsBackupWasArchived() throws Exception {
    Bench bench = new Bench(dir);
    BackupNode node = bench.node();
    bench.faults.archived = bench.backup(node, 7).id() + ".db";

    BackupView made = bench.backup(node, 7);

    assertEquals(2, node.service().list().size());
    assertEquals(made.id(), bench.backup(node, 7).id(), "once");
    assertEquals(made.id(), bench.node().offers().newest().orElseThrow().id());
  }

  @Test
  void aStoreThatDoesNotListItsBackupsIsReported() throws Exception {
    Bench bench = new Bench(dir);
    bench.faults.listsNothing = true;
    BackupNode node = bench.node();
    bench.backup(node, 7);
    assertTrue(node.warnings().toString().contains("does not list"), node.warnings()::toString);

    bench.faults.listsNothing = false;
    bench.backup(node, 8);
    assertEquals(List.of(), node.warnings());
  }

  @Test
  void aLostClusterDoesNotTreatItAsEmpty() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 7);
    unmount(bench);

    E2dException thrown = assertThrows(E2dException.class, () -> bench.node().offers().newest());

    assertEquals(ErrorCode.STORAGE_UNUSABLE, thrown.code());
    assertTrue(thrown.getMessage().contains("restore its files"), thrown.getMessage());
  }

  /** Nodes that never make a backup know this too, and warn. */
  @Test
  void followersReportItToo() throws Exception {
    Bench leader = new Bench(dir);
    leader.backup(leader.node(), 7);
    Bench follower = new Bench(dir, leader.timing);
    follower.leads = false;
    Files.deleteIfExists(new NodeFiles(follower.temporary).seenBackups());
    BackupNode node = follower.node();
    node.start();
    leader.timing.pass(Duration.ofMinutes(6));
    unmount(follower);
    leader.timing.pass(Duration.ofMinutes(6));

    assertTrue(node.warnings().stream().anyMatch(w -> w.contains("mount")), "told");
    assertThrows(E2dException.class, () -> follower.node().offers().newest());
  }

  /** It waits for the operator, and its disk may be unmounted meanwhile. */
  @Test
  void aBackupThatThisNodeMustNotUseIsMissedLater() throws Exception {
    Bench bench = new Bench(dir);
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    Files.write(bench.newest(), bench.etcd.snapshotBytes());
    E2dException plain = assertThrows(E2dException.class, () -> bench.node().offers().newest());
    assertEquals(ErrorCode.BAD_CONFIGURATION, plain.code());
    Files.delete(bench.newest());

    E2dException lost = assertThrows(E2dException.class, () -> bench.node().offers().newest());
    assertEquals(ErrorCode.STORAGE_UNUSABLE, lost.code());
  }

  /** The message about such a file says to move it away. */
  @Test
  void aFileThatIsNoBackupIsNotMissedLater() throws Exception {
    Bench bench = new Bench(dir);
    Files.writeString(bench.newest(), "nightly backups go here");
    BackupNode node = bench.node();
    String id = node.offers().newest().orElseThrow().id();
    assertThrows(E2dException.class, () -> node.offers().fetch(id, dir.resolve("fetched")));
    assertThrows(E2dException.class, () -> node.offers().newest());
    assertEquals(1, node.warnings().size());
    Files.delete(bench.newest());

    assertEquals(Optional.empty(), node.offers().newest());
    assertEquals(List.of(), node.warnings());
  }

  @Test
  void aStoreThatNeverHeldBackupsIsEmpty() throws Exception {
    Bench bench = new Bench(dir);
    assertEquals(Optional.empty(), bench.node().offers().newest());
    bench.backup(bench.node(), 7);
    NodeFiles files = new NodeFiles(bench.temporary);
    assertEquals(bench.url() + "\n", Files.readString(files.seenBackups()));
    Files.writeString(files.seenBackups(), "s3://another/place\n");
    unmount(bench);
    assertThrows(E2dException.class, () -> bench.node().offers().newest(), "the store knows");
    try (Stream<Path> beside = Files.list(bench.folder.getParent())) {
      Files.delete(beside.filter(p -> p.toString().endsWith(".e2d")).findFirst().orElseThrow());
    }
    assertEquals(Optional.empty(), bench.node().offers().newest());
    Files.delete(files.seenBackups());
    Files.createDirectory(files.seenBackups());
    E2dException unknown = assertThrows(E2dException.class, () -> bench.node().offers().newest());
    assertEquals(ErrorCode.STORAGE_UNUSABLE, unknown.code(), "unknown is not absent");
  }
}
