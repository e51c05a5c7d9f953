package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** A cluster that continues from older data uses the same revisions again. */
class RolledBackTest {
  @TempDir Path dir;
  private Bench bench;
  private BackupView first;

  @BeforeEach
  void backUp() throws Exception {
    bench = new Bench(dir);
    first = bench.backup(bench.node(), 6);
  }

  /** Restarts etcd on other data. */
  private void restarted() {
    bench.etcd.term++;
  }

  private BackupView goesOn(long revision) throws Exception {
    BackupNode node = bench.node();
    BackupView made = bench.backup(node, revision);
    assertNotEquals(first.id(), made.id());
    assertEquals(first.id(), bench.node().offers().newest().orElseThrow().id());
    assertTrue(
        node.service().state().problem().contains("lost its data, was rolled back"),
        () -> node.warnings().toString());
    assertEquals(2, node.service().list().size(), "earlier backups are kept");
    assertEquals(made.id(), bench.backup(bench.node(), revision).id());
    assertEquals(revision + 1, bench.backup(bench.node(), revision + 1).revision());
    bench.backup(bench.node(), 500);
    assertEquals(
        first.id(),
        bench.node().offers().newest().orElseThrow().id(),
        "also when it is ahead again");
    assertEquals(
        node.service().make(true, line -> {}).id(),
        bench.node().offers().newest().orElseThrow().id());
    assertEquals("", node.service().state().problem());
    return made;
  }

  @Test
  void aLowerRevisionIsBackedUpAndTheHigherOneIsKept() throws Exception {
    bench.etcd.line = 1;
    restarted();
    goesOn(4);
  }

  @Test
  void otherKeysAtTheSameRevisionAreBackedUpToo() throws Exception {
    bench.etcd.line = 1;
    restarted();
    goesOn(6);
  }

  @Test
  void anotherNumberOfKeysIsNoticedAfterACompaction() throws Exception {
    bench.etcd.moreKeys = 1;
    bench.etcd.compactRevision = 4;
    restarted();
    goesOn(6);
  }

  /** A member that lags behind and cannot catch up must not count as a cluster that went back. */
  @Test
  void aMemberWithoutAQuorumThatLacksSomethingIsRefused() {
    bench.etcd.quorum = false;
    E2dException thrown = assertThrows(E2dException.class, () -> bench.backup(bench.node(), 5));
    assertEquals(ErrorCode.PRECONDITION_FAILED, thrown.code());
    assertTrue(thrown.getMessage().contains("without a quorum"), thrown.getMessage());
  }

  /** If the histories cannot be compared, a backup is made, and the previous one is kept. */
  @Test
  void aRevisionThatCannotBeComparedIsStoredOnce() throws Exception {
    bench.etcd.compactRevision = 4;
    bench.etcd.line = 1;
    BackupView second = bench.backup(bench.node(), 6);
    assertNotEquals(first.id(), second.id());
    assertEquals(second.id(), bench.backup(bench.node(), 6).id());

    bench.etcd.version = "3.6.0";
    bench.etcd.line = 2;
    BackupView third = bench.backup(bench.node(), 6);
    assertNotEquals(second.id(), third.id());
    assertEquals(third.id(), bench.backup(bench.node(), 6).id());
  }

  @Test
  void aMemberThatCannotProveAnythingIsBackedUpOncePerStart() throws Exception {
    bench.etcd.proves = false;
    BackupNode node = bench.node();
    BackupView second = bench.backup(node, 6);

    assertNotEquals(first.id(), second.id());
    assertEquals(second.id(), bench.backup(node, 6).id());
    assertEquals(7, bench.backup(node, 7).revision());
  }

  /** A hash of a large database takes seconds, so the same query is not repeated. */
  @Test
  void anUnchangedMemberIsNotAskedAgain() throws Exception {
    BackupNode node = bench.node();
    bench.backup(node, 6);
    int asked = bench.etcd.proofs;
    for (int i = 0; i < 3; i++) {
      assertEquals(first.id(), bench.backup(node, 6).id());
    }
    assertEquals(asked, bench.etcd.proofs);
    bench.etcd.line = 1;
    restarted();
    bench.timing.pass(Duration.ofMinutes(1));
    assertNotEquals(first.id(), node.service().make(false, line -> {}).id());
  }
}
