package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupProblems;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.status.Views;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;

/** Somebody who can write to the store puts a plain backup in place of an encrypted one. */
class ReplacedBackupTest {
  @TempDir Path dir;

  @Test
  void plainContentIsNotRestoredWithoutAnOrder() throws Exception {
    Bench bench = new Bench(dir);
    BackupView plain = bench.backup(bench.node(), 7);
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    BackupNode node = bench.node();
    Path to = dir.resolve("to");

    // The ID was agreed on when it named an encrypted backup; all its files are plain now.
    E2dException refused =
        assertThrows(E2dException.class, () -> node.offers().fetch(plain.id(), to));

    assertTrue(refused.getMessage().endsWith("e2d restore " + plain.id()), refused.getMessage());
    assertFalse(Files.exists(to));
    assertEquals(
        BackupProblems.NOT_ENCRYPTED, node.service().find(plain.id(), null).base().problem());
    node.offers().release(node.offers().withheld().orElseThrow());
    assertTrue(node.offers().fetch(plain.id(), to).hashed());
  }

  @Test
  void unpackingNamesPlainContentAndHidesNoOtherProblem() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 7);
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);

    BackupView unpacked = bench.node().service().unpack("", null, dir.resolve("to"), line -> {});

    assertEquals(BackupProblems.NOT_ENCRYPTED, unpacked.problem());
    assertEquals(
        BackupProblems.NOT_ENCRYPTED + "; it also is old",
        Views.withProblem(unpacked, "is old").problem());
  }

  @Test
  void neitherIsPlainContentAtThePublishedName() throws Exception {
    Bench bench = new Bench(dir);
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    Files.write(bench.newest(), FakeEtcd.database(0xc1, 10, 8));
    Path to = dir.resolve("to");

    E2dException refused =
        assertThrows(E2dException.class, () -> bench.node().offers().fetch("newest", to));

    assertTrue(refused.getMessage().contains("is not encrypted"), refused.getMessage());
    assertFalse(Files.exists(to));
  }
}
