package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.etcd.internal.binary.ProcessTable;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdExit.Reason;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;
import sh.crit.e2d.testkit.disk.TinyDisk;

/** A disk without the space that etcd needs. */
@Tag("long")
class FullDiskTest {
  @TempDir Path dir;
  private TestNode node;
  private TinyDisk disk;

  @AfterEach
  void endProcesses() {
    if (node != null) {
      node.close();
    }
    if (disk != null) {
      disk.close();
    }
  }

  @Test
  void reportsAFullDiskAndStartsAgainWhenThereIsSpace() throws Exception {
    // Space for two files of its log. With less, etcd's own attempts leave no space for its log
    // lines.
    disk = TinyDisk.of(160, dir);
    node = new TestNode("a", disk.root().resolve("data"));
    EtcdSupervisor supervisor = node.serving();
    awaitSpareLogFile();
    disk.fill();
    TinyDisk.fillUp(node.files.logs().resolve("etcd.log"));

    writeUntilItEnds(supervisor);

    EtcdExit exit = supervisor.state().lastExit().orElseThrow();
    assertEquals(Reason.DISK_FULL, exit.reason(), exit.toString());
    assertTrue(exit.detail().contains("no space left on the file system of"), exit.detail());
    assertTrue(exit.detail().contains(": 0 bytes free; last log line: "), exit.detail());
    E2dException refusal = refused(supervisor, Mode.RESTART);
    assertTrue(refusal.getMessage().contains("B free, 8.0 MiB needed"), refusal.getMessage());
    assertEquals(1, refusal.getMessage().lines().count());

    disk.free();
    supervisor.start(node.launch(Mode.RESTART));
    node.awaitServing();
    supervisor.stop(TestNode.TIMEOUT);
    assertEquals(Reason.STOPPED, supervisor.state().lastExit().orElseThrow().reason());
  }

  /**
   * etcd allocates the next file of its log in the background. If the disk fills up meanwhile, that
   * fails and frees what it had taken.
   */
  private void awaitSpareLogFile() {
    Path spare = node.files.member().resolve("wal/0.tmp");
    await().atMost(TestNode.TIMEOUT).until(() -> spare.toFile().length() > 0);
  }

  /** The log is preallocated, so only the database needs more space. */
  private void writeUntilItEnds(EtcdSupervisor supervisor) {
    String value = "x".repeat(100_000);
    await()
        .atMost(TestNode.TIMEOUT)
        .until(() -> {
          try {
            node.etcdctl("--command-timeout=2s", "put", "key" + System.nanoTime(), value);
          } catch (AssertionError e) {
            // The write is refused, or etcd ends before it answers.
            return !supervisor.state().running();
          }
          return !supervisor.state().running();
        });
  }

  /**
   * Before etcd repairs a half-written record at the end of its log, it copies the whole file of 64
   * MB.
   */
  @Test
  void aLogThatCannotBeRepairedOnAFullDiskIsNotCorrupt() throws Exception {
    disk = TinyDisk.of(160, dir);
    node = new TestNode("a", disk.root().resolve("data"));
    EtcdSupervisor supervisor = node.serving();
    node.etcdctl("put", "key", "x".repeat(20_000));
    supervisor.stop(TestNode.TIMEOUT);
    tearOff("x".repeat(20_000));
    disk.take(75);

    supervisor.start(node.launch(Mode.RESTART));

    EtcdExit exit = TestNode.awaitExit(supervisor);
    assertEquals(Reason.DISK_FULL, exit.reason(), exit.toString());
    assertTrue(exit.detail().contains("no space left on"), exit.detail());
  }

  /** The second half of the record, and everything after it, never reached the disk. */
  private void tearOff(String value) throws IOException {
    Path log;
    try (Stream<Path> files = Files.list(node.files.member().resolve("wal"))) {
      log = files.filter(file -> file.toString().endsWith(".wal")).findFirst().orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(log);
    int start = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(value);
    Arrays.fill(bytes, start + value.length() / 2, bytes.length, (byte) 0);
    try (OutputStream out = Files.newOutputStream(log, StandardOpenOption.WRITE)) {
      out.write(bytes);
    }
  }

  @Test
  void aBootstrapNeedsSpaceForTheFirstFileOfItsLog() throws Exception {
    disk = TinyDisk.of(40, dir);
    node = new TestNode("a", disk.root().resolve("data"));

    E2dException refusal = refused(node.supervisor(), Mode.BOOTSTRAP);

    assertTrue(
        refusal.getMessage().contains("40.0 MiB free, 69.0 MiB needed"), refusal.getMessage());
    assertFalse(Files.exists(node.files.member()), "nothing was founded");
  }

  @Test
  void unknownFreeSpaceCountsAsEnough() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    node.space = path -> FreeSpace.UNKNOWN;

    assertTrue(node.serving().state().running());
  }

  @Test
  void checksTheFullestFileSystem() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    Files.createDirectories(node.files.member().resolve("wal"));
    FreeSpace space = path -> path.endsWith("wal") ? 7_000_000 : Long.MAX_VALUE;

    E2dException refusal =
        assertThrows(
            E2dException.class,
            () -> new StartSpace(node.files, space).mustSufficeFor(Mode.RESTART));

    assertEquals(
        "dataDir: not enough space for etcd on the file system of "
            + node.files.member().resolve("wal")
            + ": 6.7 MiB free, 8.0 MiB needed; free some space, and e2d tries again",
        refusal.getMessage());
  }

  @Test
  void doesNotStartEtcdWhenItCannotBeRecorded() throws Exception {
    disk = TinyDisk.of(1, dir);
    node = new TestNode("a", disk.root().resolve("data"));
    node.space = path -> FreeSpace.UNKNOWN;
    EtcdSupervisor supervisor = node.supervisor();
    disk.fill();

    E2dException refusal = refused(supervisor, Mode.BOOTSTRAP);

    assertEquals(
        node.files.etcdPid()
            + ", the record of etcd's process, cannot be written: No space left on device; "
            + "etcd is not started, check space and permissions",
        refusal.getMessage());
    assertEquals("", node.log());
  }

  @Test
  void stopsAnEtcdThatCannotBeRecorded() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    // A directory takes the record's place, but there is space beside it.
    Files.createDirectories(node.files.etcdPid().resolve("in-the-way"));
    EtcdSupervisor supervisor = node.supervisor();

    E2dException refusal = refused(supervisor, Mode.BOOTSTRAP);

    assertTrue(refusal.getMessage().startsWith(node.files.etcdPid() + ", the record"));
    assertTrue(refusal.getMessage().contains("not left running"), refusal.getMessage());
    assertEquals(List.of(), ProcessTable.etcdOn(node.files.dataDir()));
    assertFalse(supervisor.state().running());
  }

  private E2dException refused(EtcdSupervisor supervisor, Mode mode) {
    E2dException refusal =
        assertThrows(E2dException.class, () -> supervisor.start(node.launch(mode)));
    assertEquals(ErrorCode.STORAGE_UNUSABLE, refusal.code(), refusal.getMessage());
    assertFalse(supervisor.state().running());
    return refusal;
  }
}
