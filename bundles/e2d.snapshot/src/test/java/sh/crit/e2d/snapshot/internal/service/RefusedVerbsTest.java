package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** Impossible requests are refused with the reason. */
class RefusedVerbsTest {
  @TempDir Path dir;

  @Test
  void impossibleRequestsAreRefusedAtOnce() throws Exception {
    Bench bench = new Bench(dir);
    BackupView previous = bench.backup(bench.node(), 7);
    Instant between = bench.timing.instant();
    bench.timing.pass(Duration.ofMinutes(1));
    bench.etcd.clusterId = 0xc2;
    bench.etcd.keys.put("/_e2d/snapshot", "{\"backup\":\"" + previous.id() + "\"}");
    BackupView made = bench.backup(bench.node(), 1_000_000_007);
    BackupNode node = bench.node();

    Instant tomorrow = bench.timing.instant().plus(Duration.ofDays(1));
    E2dException future = assertThrows(E2dException.class, () -> node.service().find("", tomorrow));
    assertEquals(ErrorCode.BAD_USAGE, future.code());
    assertTrue(future.getMessage().contains(tomorrow + " is in the future"), future.getMessage());
    E2dException before =
        assertThrows(E2dException.class, () -> node.service().find(made.id() + "@3", null));
    assertEquals(ErrorCode.NOT_FOUND, before.code());
    assertTrue(before.getMessage().contains("begins at revision 1000000007"), before.getMessage());
    E2dException other = assertThrows(E2dException.class, () -> node.service().find("", between));
    assertEquals(ErrorCode.NOT_FOUND, other.code());
    assertTrue(other.getMessage().contains("of cluster c2"), other.getMessage());
    assertTrue(other.getMessage().contains(previous.id()), other.getMessage());
    assertEquals(previous.id(), node.service().find(previous.id(), between).id());
  }

  @Test
  void aRevisionAfterABackupIsTestedRatherThanVerified() throws Exception {
    Bench bench = new Bench(dir);
    String state = bench.backup(bench.node(), 7).id() + "@8";

    E2dException thrown =
        assertThrows(E2dException.class, () -> bench.node().service().verify(state, line -> {}));

    assertEquals(ErrorCode.BAD_USAGE, thrown.code());
    assertTrue(thrown.getMessage().endsWith("e2d snapshot drill " + state), thrown.getMessage());
  }

  @Test
  void aRevisionAfterABackupIsNotCopied() throws Exception {
    Bench bench = new Bench(dir);
    BackupView made = bench.backup(bench.node(), 7);
    Bench away = new Bench(dir.resolve("away"), bench.timing);

    E2dException thrown =
        assertThrows(
            E2dException.class,
            () -> bench.node().service().copy(made.id() + "@8", away.url(), line -> {}));

    assertEquals(ErrorCode.BAD_USAGE, thrown.code());
    assertTrue(thrown.getMessage().contains("specify backup " + made.id()), thrown.getMessage());
  }
}
