package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** A node that is not the leader's, and the backups in the store that it sees. */
class FollowerBackupsTest {
  @TempDir Path dir;
  private Bench bench;
  private BackupNode node;

  @BeforeEach
  void startFollower() {
    bench = new Bench(dir);
    bench.leads = false;
    node = bench.node();
    node.start();
  }

  private int backups() throws Exception {
    return node.service().list().size();
  }

  /** Passes time while another node writes to the store every five minutes. */
  private void passWithLeader(Duration time) throws Exception {
    BackupNode leader = bench.node();
    for (int i = 0; i < time.toMinutes(); i += 5) {
      bench.timing.pass(Duration.ofMinutes(4));
      bench.backup(leader, bench.etcd.revision + 1);
    }
  }

  @Test
  void itsOwnFolderGetsBackupsToo() throws Exception {
    bench.timing.pass(Duration.ofMinutes(10));
    assertEquals(1, backups());

    bench.etcd.revision++;
    bench.timing.pass(Duration.ofMinutes(12));
    assertEquals(1, backups(), "the last one is not late yet");
    bench.timing.pass(Duration.ofMinutes(15));
    assertEquals(2, backups());
  }

  @Test
  void itMakesNoneWhileTheLeadersNodeDoes() throws Exception {
    passWithLeader(Duration.ofHours(1));

    assertEquals(12, backups());
  }

  @Test
  void itTakesOverWhenTheLeadersNodeStops() throws Exception {
    passWithLeader(Duration.ofMinutes(30));
    long revision = ++bench.etcd.revision;
    bench.timing.pass(Duration.ofMinutes(30));

    BackupView newest = node.service().list().get(0);
    assertEquals(revision, newest.revision());
  }

  @Test
  void anUnchangedClusterGetsNoSecondOne() throws Exception {
    bench.timing.pass(Duration.ofHours(3));

    assertEquals(1, backups());
  }

  /** It may be left over from a cluster that was restored elsewhere. */
  @Test
  void aMemberWithoutQuorumMakesNone() throws Exception {
    bench.etcd.quorum = false;
    bench.timing.pass(Duration.ofHours(1));

    assertEquals(0, backups());
  }

  /** As on a busy machine. */
  @Test
  void anEtcdThatOftenAnswersTooLateIsBackedUpToo() throws Exception {
    for (int i = 0; i < 10; i++) {
      bench.etcd.revision++;
      bench.etcd.quorum = false;
      bench.timing.pass(Duration.ofMinutes(6));
      bench.etcd.quorum = true;
      bench.timing.pass(Duration.ofMinutes(12));
    }

    int made = backups();
    assertTrue(made >= 5, "only " + made);
  }

  @Test
  void manualBackupsStayManual() throws Exception {
    Bench manual = new Bench(dir.resolve("manual"));
    manual.leads = false;
    manual.interval = Duration.ZERO;
    manual.node().start();
    manual.timing.pass(Duration.ofHours(1));

    assertEquals(0, manual.node().service().list().size());
  }

  @Test
  void itsFailureIsReportedUntilThereIsABackup() throws Exception {
    bench.faults.readOnly = true;
    bench.timing.pass(Duration.ofMinutes(20));
    String warnings = node.warnings().toString();
    assertTrue(warnings.contains("this node cannot either"), warnings);

    bench.faults.readOnly = false;
    passWithLeader(Duration.ofMinutes(20));
    assertEquals(0, node.warnings().size(), node.warnings()::toString);
  }
}
