package sh.crit.e2d.etcd.restore.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Prepared data becomes the node's own, but never replaces other data. */
class AdoptTest {
  @TempDir Path dir;
  private NodeFiles files;
  private Path prepared;
  private EtcdRestorer restorer;

  @BeforeEach
  void prepare() throws IOException {
    files = new NodeFiles(dir.resolve("node"));
    prepared = files.home().resolve("restore");
    Files.createDirectories(prepared.resolve("member/wal"));
    Files.createDirectories(prepared.resolve("member/snap"));
    Files.writeString(prepared.resolve("member/snap/db"), "prepared");
    restorer = RestoreBench.restorer(files.dataDir());
  }

  private E2dException assertRefused() {
    E2dException refusal = assertThrows(E2dException.class, () -> restorer.adopt(prepared));
    assertEquals(ErrorCode.PRECONDITION_FAILED, refusal.code(), refusal.getMessage());
    assertEquals(1, refusal.getMessage().lines().count(), refusal.getMessage());
    return refusal;
  }

  private void assertAdopted() throws IOException {
    assertEquals("prepared", Files.readString(files.member().resolve("snap/db")));
    assertFalse(Files.exists(prepared), "what was prepared is gone");
  }

  @Test
  void movesPreparedData() throws Exception {
    restorer.adopt(prepared);
    assertAdopted();
    assertRefused();
  }

  /** Returning from an upgrade that the cluster has completed needs a backup from before. */
  @Test
  void deletesTheLaunchRecordOfThePreviousData() throws Exception {
    Files.writeString(files.etcdLaunch(), "the launch record of the previous data");
    restorer.adopt(prepared);
    assertAdopted();
    assertFalse(Files.exists(files.etcdLaunch()), "an older etcd may follow");
  }

  @Test
  void anEmptyDirectoryIsReplaced() throws Exception {
    Files.createDirectories(files.member());
    restorer.adopt(prepared);
    assertAdopted();
  }

  @Test
  void existingMemberDataIsNotReplaced() throws Exception {
    Files.createDirectories(files.member());
    Files.writeString(files.member().resolve("something"), "of the user");
    assertRefused();
    assertEquals(List.of("something"), RestoreBench.names(files.member()));
    assertEquals("prepared", Files.readString(prepared.resolve("member/snap/db")));

    Files.delete(files.member().resolve("something"));
    Files.delete(files.member());
    Files.createSymbolicLink(files.member(), dir.resolve("unmounted"));
    assertRefused();
    assertTrue(Files.isSymbolicLink(files.member()));
  }

  @Test
  void aRunningEtcdIsNotReplaced() throws Exception {
    RealEtcd etcd = new RealEtcd("node", dir, "http");
    etcd.foundAlone().awaitServing();
    try {
      // Its files were deleted, which it has not noticed yet.
      Files.move(files.member(), dir.resolve("elsewhere"));
      assertTrue(assertRefused().getMessage().contains("etcd is using it"));
      assertFalse(Files.exists(files.member()));
    } finally {
      etcd.kill();
    }
    restorer.adopt(prepared);
    assertAdopted();
  }

  @Test
  void incompleteDataIsRefused() throws Exception {
    Files.delete(prepared.resolve("member/snap/db"));
    assertRefused();
    assertFalse(Files.exists(files.member()));
  }
}
