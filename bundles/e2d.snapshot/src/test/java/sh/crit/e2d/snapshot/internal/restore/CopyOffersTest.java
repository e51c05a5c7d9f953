package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.testing.Bench;

class CopyOffersTest {
  @TempDir Path dir;
  private Bench original;
  private Bench copy;

  @BeforeEach
  void twoStores() {
    original = new Bench(dir.resolve("original"));
    copy = new Bench(dir.resolve("copy"));
    copy.etcd.clusterId = 0xc2;
    copy.restoreFrom = Optional.of(original.url());
  }

  @Test
  void aRestoreOnlyReadsTheSourceAndCanBeRepeated() throws Exception {
    String id = original.backup(original.node(), 100).id();
    Map<String, String> before = original.files();
    BackupNode node = copy.node();
    Backups backups = node.backups();

    assertEquals(id, backups.newest().orElseThrow().id());
    assertEquals(original.url(), node.service().find(id, null).otherStore());
    backups.probe(id, dir.resolve("db"));
    backups.fetch(id, dir.resolve("db"));
    backups.noteRevision(1000);

    assertEquals(before.keySet(), original.files().keySet());
    assertEquals(id, copy.node().backups().newest().orElseThrow().id());
  }

  @Test
  void anOwnBackupWinsAlsoFromAnotherNodesStore() throws Exception {
    original.timing.pass(Duration.ofDays(1));
    original.backup(original.node(), 100);
    Backups backups = copy.node().backups();
    Backups.Offer copied = backups.newest().orElseThrow();
    String id = copy.backup(copy.node(), 5).id();

    Backups.Offer own = backups.newest().orElseThrow();
    assertEquals(id, own.id());
    assertTrue(own.announced().isBetterThan(copied.announced()));
    assertTrue(backups.fetch(copied.id(), dir.resolve("db")).bytes() > 0, "for a slow founder");

    FileTree.delete(dir.resolve("original"));
    assertEquals(own, backups.newest().orElseThrow());
    assertTrue(backups.fetch(id, dir.resolve("own")).bytes() > 0);
  }

  @Test
  void theOfferStaysWhileTheOriginalGoesOnUntilItFails() throws Exception {
    String first = original.backup(original.node(), 100).id();
    Backups backups = copy.node().backups();
    backups.newest();
    String second = original.backup(original.node(), 200).id();
    assertEquals(first, backups.newest().orElseThrow().id());

    assertThrows(E2dException.class, () -> backups.fetch(first + "@150", dir.resolve("db")));
    assertEquals(second, backups.newest().orElseThrow().id());
  }

  @Test
  void anEmptyOrMissingSourceIsNoEmptyStore() throws Exception {
    assertRefused("has no backup to copy; set snapshot.restoreFrom");
    FileTree.delete(dir.resolve("original"));
    assertRefused("there is no directory " + original.folder);
  }

  @Test
  void anOwnStoreThatWasLostIsNotPassedOver() throws Exception {
    original.backup(original.node(), 100);
    copy.backup(copy.node(), 200);
    FileTree.delete(copy.folder);
    assertRefused("was found empty, but had backups");
  }

  @Test
  void aCopyThatEncryptsTakesAPlainBackupOnlyOnAnOrder() throws Exception {
    String id = original.backup(original.node(), 100).id();
    copy.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    Backups backups = copy.node().backups();

    assertThrows(E2dException.class, backups::newest);
    assertEquals(Optional.of(id), backups.withheld());
    backups.release(id);
    assertEquals(id, backups.newest().orElseThrow().id());
  }

  private void assertRefused(String words) {
    String message = assertThrows(E2dException.class, copy.node().backups()::newest).getMessage();
    assertTrue(message.contains(words), message);
  }
}
