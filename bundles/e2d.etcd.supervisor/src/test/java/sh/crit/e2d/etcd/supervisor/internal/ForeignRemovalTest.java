package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;

/**
 * A removal by etcdctl that left one voter, which was killed before its next write. So its log does
 * not record that the removal is committed.
 */
@Tag("long")
class ForeignRemovalTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int ASKED_IN_VAIN = 3;

  @TempDir Path dir;
  private TestNode a;
  private TestNode b;

  @BeforeEach
  void removeAndKill() throws Exception {
    a = new TestNode("a", dir.resolve("a"));
    b = new TestNode("b", dir.resolve("b"));
    a.flags = List.of();
    b.flags = List.of();
    EtcdSupervisor ofA = a.supervisor();
    EtcdSupervisor ofB = b.supervisor();
    ofA.start(a.launch(Mode.BOOTSTRAP, b));
    ofB.start(b.launch(Mode.BOOTSTRAP, a));
    a.awaitServing();
    String own = id(a);
    String gone = id(b);
    await().atMost(TIMEOUT).until(() -> isRemoved(gone, own));
    kill(ofA);
    kill(ofB);
  }

  @AfterEach
  void endProcesses() {
    a.close();
    b.close();
  }

  private String id(TestNode node) throws Exception {
    return a.etcdctl("member", "list")
        .lines()
        .filter(line -> line.contains(node.peerUrl))
        .map(line -> line.substring(0, line.indexOf(',')))
        .findFirst()
        .orElseThrow();
  }

  /** etcd refuses a removal before the members have been connected for five seconds. */
  private boolean isRemoved(String member, String leader) throws Exception {
    try {
      // An election after the removal would write to the disk that the removal was committed.
      TestNode.etcdctlAt(a.clientUrl + "," + b.clientUrl, "move-leader", leader);
      a.etcdctl("member", "remove", member);
      return true;
    } catch (AssertionError e) {
      return false;
    }
  }

  /** The removed member may already have ended by itself. */
  private static void kill(EtcdSupervisor supervisor) {
    ProcessHandle.of(supervisor.state().pid()).ifPresent(ProcessHandle::destroyForcibly);
    await().atMost(TIMEOUT).until(() -> !supervisor.state().running());
  }

  private long elections() throws IOException {
    return a.log().lines().filter(line -> line.contains("is starting a new election")).count();
  }

  private boolean serves() throws Exception {
    return !a.etcdctl("put", "k", "v").isEmpty();
  }

  @Test
  void aRecoveryContinuesWithItsData() throws Exception {
    EtcdSupervisor restarted = a.supervisor();
    restarted.start(a.launch(Mode.RESTART));
    long before = elections();
    // etcd 3.7 takes its members from the database, so it knows of the removal and elects itself.
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> elections() >= before + ASKED_IN_VAIN || serves());
    restarted.stop(TIMEOUT);

    a.supervisor().start(a.launch(Mode.RECOVER));
    await().atMost(TIMEOUT).ignoreExceptions().until(this::serves);

    String members = a.etcdctl("member", "list");
    assertEquals(1, members.lines().count(), members);
    assertFalse(members.contains(b.peerUrl), members);
  }
}
