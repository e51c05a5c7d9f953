package sh.crit.e2d.core.internal.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.operation.Operation.Kind;

/** The operator operations a new, empty cluster. */
class BootstrapOperationTest {
  private final OperationBench bench = new OperationBench();

  @Test
  void ignoresExistingBackups() throws Exception {
    bench.backupUrl = "file:///b/s";
    bench.backups.newest = Optional.of(new BackupState.Offer("b1", 0, 0, 0, 0, 0, true, 0));

    List<String> effects = bench.plan(Kind.BOOTSTRAP, "");
    assertTrue(effects.get(0).contains("even if file:///b/s has one"), effects.toString());
    assertFalse(bench.state.startEmpty(), "a plan changes nothing");

    bench.operation(Kind.BOOTSTRAP, "");
    assertTrue(bench.state.startEmpty());
  }

  @Test
  void worksWithoutAnAnswerFromTheStore() throws Exception {
    bench.backupUrl = "file:///b/s";
    bench.backups.failure =
        Optional.of(new E2dException(ErrorCode.UNREACHABLE, "test", "store", "no answer"));

    bench.operation(Kind.BOOTSTRAP, "");

    assertTrue(bench.state.startEmpty());
  }

  @Test
  void refusesIfTheNodeWaitsForNothing() {
    E2dException e = assertThrows(E2dException.class, () -> bench.plan(Kind.BOOTSTRAP, ""));

    assertTrue(e.getMessage().contains("not waiting for lost data or for a backup"));
  }

  @Test
  void givesUpTheClusterThatRemovedThisNode() throws Exception {
    bench.state = bench.state.withName("n1").withHeldData(true).withRemovedBy(0xc1);

    List<String> effects = bench.plan(Kind.BOOTSTRAP, "");
    assertTrue(
        effects.get(0).startsWith("cluster c1, which removed this node"), effects.toString());

    bench.operation(Kind.BOOTSTRAP, "");
    assertEquals(0, bench.state.removedBy());
    assertFalse(bench.state.heldData());
  }

  /** Otherwise there might never be enough nodes for a restore. */
  @Test
  void withABackupItFirstOnlyForgetsTheRemoval() throws Exception {
    bench.backupUrl = "file:///b/s";
    bench.backups.newest = Optional.of(new BackupState.Offer("b1", 0, 0, 0, 0, 0, true, 0));
    bench.state = bench.state.withName("n1").withRemovedBy(0xc1);

    List<String> effects = bench.plan(Kind.BOOTSTRAP, "");
    assertTrue(effects.get(0).contains("c1, which removed this node"), effects.toString());
    assertTrue(effects.get(0).contains("must be permanently lost"), effects.toString());
    assertTrue(
        effects.get(1).contains("bootstrap a cluster or restore one from file:///b/s"),
        effects.toString());

    bench.operation(Kind.BOOTSTRAP, "");
    assertEquals(0, bench.state.removedBy());
    assertFalse(bench.state.startEmpty(), "the backup is to be restored");

    bench.operation(Kind.BOOTSTRAP, "");
    assertTrue(bench.state.startEmpty(), "the second order is for an empty cluster");
  }

  @Test
  void doesNotMentionBackupsIfThereAreNone() throws Exception {
    bench.state = bench.state.withName("n1").withHeldData(true);

    bench.operation(Kind.BOOTSTRAP, "");

    assertFalse(bench.state.heldData());
    assertFalse(bench.state.startEmpty());
  }
}
