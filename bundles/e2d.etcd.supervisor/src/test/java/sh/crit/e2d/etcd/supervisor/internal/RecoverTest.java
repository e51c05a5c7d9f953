package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.LeaseCalls;
import sh.crit.e2d.etcd.data.internal.wal.LogReader;
import sh.crit.e2d.etcd.data.internal.wal.Segment;
import sh.crit.e2d.etcd.data.internal.wal.TornRecord;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.etcd.restore.internal.writer.PendingRecovery;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.etcd.restore.KnownLeases.Fate;
import sh.crit.e2d.internal.etcd.restore.KnownLeases.Lease;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.testkit.etcd.DataTree;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Starts as the only member, on a log whose last entry is not recorded as committed. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class RecoverTest {
  private static final String DROPPED = "discarding uncommitted WAL entries";
  private static final String REPAIRED = "\"repaired\"";

  private static final int TYPE_IN_FRAME = 9;
  private static final byte HARD_STATE = 3;

  @TempDir Path dir;
  private TestNode node;

  /**
   * An etcd that was killed, and whose last commit index was lost in a power failure. It did not
   * write the value to its database, because etcd considers everything there as committed.
   */
  @BeforeEach
  void makeTail() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    RealEtcd before = new RealEtcd("data", dir, "http").with("--backend-batch-interval=1h");
    try {
      before.foundAlone().awaitServing();
      TestNode.etcdctlAt(before.clientUrl, "put", "key", "value");
    } finally {
      before.kill();
    }
    Path segment = new DataTree(node.files.dataDir()).lastSegment();
    List<Long> frames = DataTree.frames(segment);
    long end = frames.get(frames.size() - 1);
    long last = frames.get(frames.size() - 2);
    // From 3.6 on, etcd has usually not even flushed the commit index.
    if (Files.readAllBytes(segment)[(int) last + TYPE_IN_FRAME] == HARD_STATE) {
      DataTree.zero(segment, last, (int) (end - last));
    }
  }

  @AfterEach
  void endProcesses() {
    node.close();
  }

  @Test
  void keepsTheEndOfTheLog() throws Exception {
    node.supervisor().start(node.launch(Mode.RECOVER));
    node.awaitServing();

    assertTrue(node.etcdctl("get", "key").contains("value"));
    assertFalse(node.log().contains(DROPPED), node.log());
    try (Stream<Path> copies = Files.list(node.files.aside())) {
      assertEquals(1, copies.count());
    }
  }

  @Test
  void jumpsAfterTheEndOfTheLogIsApplied() throws Exception {
    new PendingRecovery(LastSessions.NONE, Optional.empty()).save(node.files);

    node.supervisor().start(node.launch(Mode.RECOVER));

    assertHasJumped();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void freesAReleasedLockAndMovesOtherKeysOfAnUnrenewedLease(boolean full) throws Exception {
    RealEtcd before = new RealEtcd("data", dir, "http");
    try (ChannelPool channels = new ChannelPool(PemFiles.NONE)) {
      String url = before.start("existing", before.initialMember()).awaitServing().clientUrl;
      LeaseCalls calls = new LeaseCalls(url, channels, Duration.ofSeconds(30));
      calls.grant(7, 600);
      calls.grant(8, 600);
      for (String put : List.of("left 7", "doubtful 7", "left 0", "released 8")) {
        String[] words = put.split(" ", -1);
        TestNode.etcdctlAt(url, "put", words[0], "kept", "--lease=" + words[1]);
      }
      if (full) {
        before.kill();
        before
            .with("--quota-backend-bytes=1")
            .start("existing", before.initialMember())
            .awaitServing();
        assertThrows(AssertionError.class, () -> TestNode.etcdctlAt(url, "put", "more", "refused"));
        assertTrue(TestNode.etcdctlAt(url, "alarm", "list").contains("NOSPACE"));
      }
    } finally {
      before.kill();
    }
    Lease unrenewed = new Lease(7, 600, Fate.ALIVE, KnownLeases.ANY_KEYS, 0);
    List<Lease> last = List.of(unrenewed, new Lease(8, 600, Fate.ALIVE, 0, KnownLeases.ANY_KEYS));
    new PendingRecovery(new LastSessions(99, last), Optional.empty()).save(node.files);

    node.supervisor().start(node.launch(Mode.RECOVER));
    node.awaitServing();

    long found = KnownLeases.share(Sha256.begin(), Bytes.of("doubtful").toArray());
    String heir = Long.toHexString(unrenewed.heir(found));
    assertEquals(
        List.of("doubtful", "kept", "key", "value", "left", "kept"),
        node.etcdctl("get", "a", "z").lines().toList());
    assertEquals(
        List.of("0000000000000008", heir, "found 2 leases"),
        node.etcdctl("lease", "list").lines().sorted().toList());
    assertTrue(node.etcdctl("lease", "timetolive", heir, "--keys").contains("keys([doubtful])"));
  }

  @Test
  void aRestartFinishesAJumpThatHasOnlyReachedTheDatabase() throws Exception {
    PendingRecovery pending = new PendingRecovery(LastSessions.NONE, Optional.empty());
    pending.save(node.files);
    EtcdSupervisor supervisor = node.supervisor();
    supervisor.start(node.launch(Mode.RECOVER));
    node.awaitServing();
    supervisor.stop(Duration.ofMinutes(1));
    Path segment = new DataTree(node.files.dataDir()).lastSegment();
    long end =
        LogReader.read(List.of(Segment.of(segment).orElseThrow()), entry -> false).end().offset();
    pending.save(node.files);
    pending.apply(node.files, new RestoreTime(0), false);
    DataTree.zero(segment, end, Long.BYTES);

    supervisor.start(node.launch(Mode.RESTART));

    assertHasJumped();
  }

  @Test
  void theEtcdOfAnInterruptedJumpIsNotAdopted() throws Exception {
    new PendingRecovery(LastSessions.NONE, Optional.empty()).save(node.files);
    RealEtcd left = new RealEtcd("data", dir, "http").with(UpgradeSnapshot.EAGER);
    try {
      left.start("existing", left.initialMember()).awaitServing();

      node.supervisor().start(node.launch(Mode.RESTART));

      assertHasJumped();
    } finally {
      left.kill();
    }
  }

  private void assertHasJumped() throws Exception {
    node.awaitServing();
    assertTrue(node.etcdctl("get", "key", "-w", "fields").contains("\"ModRevision\" : 2\n"));
    node.etcdctl("put", "key", "later");
    assertTrue(node.etcdctl("get", "key").contains("later"));
    String status = node.etcdctl("endpoint", "status", "-w", "json");
    for (String raised : List.of("revision", "raftIndex", "raftTerm")) {
      assertTrue(status.matches("(?s).*\"" + raised + "\":\\d{6}.*"), status);
    }
    assertFalse(Files.exists(node.files.pendingRecovery()));
  }

  @Test
  void keepsEntriesBeforeAHalfWrittenRecord() throws Exception {
    Path segment = new DataTree(node.files.dataDir()).lastSegment();
    DataTree.addHalfRecord(segment);

    node.supervisor().start(node.launch(Mode.RECOVER));
    node.awaitServing();

    assertTrue(node.etcdctl("get", "key").contains("value"));
    assertFalse(node.log().contains(DROPPED), node.log());
    assertFalse(node.log().contains(REPAIRED), "there was nothing left to repair");
    try (Stream<Path> copies = Files.walk(node.files.aside())) {
      Path copy = copies.filter(Files::isRegularFile).findAny().orElseThrow();
      assertTrue(Files.readString(copy, StandardCharsets.ISO_8859_1).contains("hhhh"));
    }
  }

  /** The state after a crash between the two steps of a recovery. */
  @Test
  void etcdStartsAfterOnlyTheHalfWrittenRecordWasRemoved() throws Exception {
    Path segment = new DataTree(node.files.dataDir()).lastSegment();
    DataTree.addHalfRecord(segment);
    List<Segment> segments = List.of(Segment.of(segment).orElseThrow());
    new TornRecord(LogReader.read(segments, entry -> false).end()).cut();

    node.supervisor().start(node.launch(Mode.RESTART));
    node.awaitServing();

    assertTrue(node.etcdctl("get", "key").contains("value"));
    assertFalse(node.log().contains(REPAIRED), node.log());
  }

  /** Shows what etcd does without e2d, so that the tests above prove something. */
  @Test
  void withoutE2dEtcdDropsTheEntry() throws Exception {
    Path segment = new DataTree(node.files.dataDir()).lastSegment();
    DataTree.addHalfRecord(segment);
    RealEtcd plain = new RealEtcd("data", dir, "http").with("--force-new-cluster=true");
    try {
      plain.start("existing", plain.initialMember()).awaitServing();
    } finally {
      plain.kill();
    }

    String log = Files.readString(dir.resolve("data.log"));
    assertTrue(log.contains(REPAIRED), log);
    assertTrue(log.contains(DROPPED), log);
  }

  @Test
  void aRestartDoesNotChangeTheLog() throws Exception {
    node.supervisor().start(node.launch(Mode.RESTART));
    node.awaitServing();

    assertFalse(Files.exists(node.files.aside()));
  }

  @Test
  void isRefusedWithoutSpaceForTheCopy() throws Exception {
    node.space = path -> 8L * 1024 * 1024;
    EtcdSupervisor supervisor = node.supervisor();

    E2dException e =
        assertThrows(E2dException.class, () -> supervisor.start(node.launch(Mode.RECOVER)));

    assertEquals(ErrorCode.STORAGE_UNUSABLE, e.code());
    assertTrue(e.getMessage().contains("a copy of the end of etcd's log"), e.getMessage());
    assertFalse(supervisor.state().running());
  }
}
