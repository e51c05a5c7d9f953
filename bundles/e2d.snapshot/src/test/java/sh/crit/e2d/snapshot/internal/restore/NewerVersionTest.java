package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** The sidecar distinguishes a backup by a newer version of e2d from a damaged one. */
class NewerVersionTest {
  private static final int VERSION_AT = 11;

  @TempDir Path dir;
  private Bench bench;
  private BackupView first;
  private BackupView second;

  @BeforeEach
  void makeTwoBackups() throws Exception {
    bench = new Bench(dir);
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    BackupNode node = bench.node();
    first = bench.backup(node, 7);
    second = bench.backup(node, 8);
    Files.delete(bench.newest());
  }

  private void writeVersion4IntoTheObject() throws Exception {
    Path object = bench.history(second.id(), ".db.enc");
    byte[] bytes = Files.readAllBytes(object);
    assertEquals(2, bytes[VERSION_AT]);
    bytes[VERSION_AT] = 4;
    Files.write(object, bytes);
  }

  private Path sidecar() {
    return bench.history(second.id(), ".json");
  }

  private void writeIntoTheSidecar(String fields) throws Exception {
    Files.writeString(sidecar(), Sidecars.withVersion(Files.readString(sidecar()), fields));
  }

  @Test
  void aBackupByANewerVersionIsNeitherDamagedNorSkippedNorDeleted() throws Exception {
    writeVersion4IntoTheObject();
    writeIntoTheSidecar("\"encryptionVersion\": 4,");
    String described = Files.readString(sidecar());
    String message = second.url() + " was written by a newer version of e2d: upgrade this node";
    Path to = dir.resolve("restored");
    BackupNode node = bench.node();
    List<Executable> uses =
        List.of(
            () -> node.offers().probe(second.id(), to),
            () -> node.offers().fetch(second.id(), to),
            () -> node.service().verify(second.id(), line -> {}),
            () -> node.service().testRestore("", line -> {}),
            () -> node.service().copy("", dir.resolve("copy").toUri().toString(), line -> {}));

    for (Executable use : uses) {
      E2dException thrown = assertThrows(E2dException.class, use);
      assertEquals(message, thrown.getMessage());
      // With a code for damage, the nodes would agree on an older backup.
      assertEquals(ErrorCode.FAILED, thrown.code());
    }

    assertEquals(second.id(), node.offers().newest().orElseThrow().id());
    assertEquals(described, Files.readString(sidecar()), "still verified");
    assertTrue(message.endsWith(node.service().list().get(0).problem()));
    assertFalse(node.service().list().get(0).problem().isEmpty());
    assertTrue(node.warnings().contains(message), () -> node.warnings().toString());
    bench.timing.pass(Duration.ofDays(400));
    for (int revision = 9; revision < 13; revision++) {
      bench.backup(node, revision);
    }
    assertTrue(Files.notExists(bench.history(first.id(), ".db.enc")));
    assertTrue(Files.exists(bench.history(second.id(), ".db.enc")));
  }

  @Test
  void aClusterThatHasNotChangedGetsABackupThatThisNodeCanRead() throws Exception {
    writeVersion4IntoTheObject();
    writeIntoTheSidecar("\"encryptionVersion\": 4,");
    BackupNode node = bench.node();

    BackupView made = node.service().make(false, line -> {});

    assertNotEquals(second.id(), made.id());
    assertEquals(made.id(), node.service().make(false, line -> {}).id());
    node.offers().fetch(made.id(), dir.resolve("restored"));
  }

  @Test
  void anotherVersionThanTheSidecarNamesIsDamage() throws Exception {
    writeVersion4IntoTheObject();
    BackupNode node = bench.node();

    E2dException thrown =
        assertThrows(
            E2dException.class, () -> node.offers().fetch(second.id(), dir.resolve("restored")));

    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, thrown.code());
    assertEquals(
        second.url()
            + " is damaged: its beginning was altered; store it again, or replace it from a"
            + " running cluster: e2d snapshot",
        thrown.getMessage());
    assertEquals(first.id(), node.offers().newest().orElseThrow().id());
  }

  @Test
  void aSidecarMayLackTheVersionAndHaveUnknownFields() throws Exception {
    writeIntoTheSidecar("\"color\": {\"red\": 7},");
    BackupNode node = bench.node();

    assertEquals(second, node.service().list().get(0));
    node.offers().fetch(second.id(), dir.resolve("restored"));
    assertEquals(List.of(), node.warnings());
  }
}
