package sh.crit.e2d.etcd.restore.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore.Request;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** The backup of a full database is restored into one that accepts writes. */
class AlarmTest {
  private static final String NO_SPACE = "alarm:NOSPACE";

  @TempDir Path dir;

  private RealEtcd tiny(String name) {
    return new RealEtcd(name, dir, "http").with("--quota-backend-bytes=600000");
  }

  /** Writes until etcd raises its alarm. */
  private static void fill(RealEtcd etcd) throws Exception {
    String value = "x".repeat(50_000);
    AssertionError full =
        assertThrows(
            AssertionError.class,
            () -> {
              for (int i = 0; i < 100; i++) {
                EtcdTools.etcdctl(etcd.clientUrl, "put", "/key/" + i, value);
              }
            });
    assertTrue(full.getMessage().contains("database space exceeded"), full.getMessage());
    assertTrue(alarms(etcd).contains(NO_SPACE));
  }

  private static String alarms(RealEtcd etcd) throws Exception {
    return EtcdTools.etcdctl(etcd.clientUrl, "alarm", "list");
  }

  /** The file is still full, although nearly all its data was deleted. */
  private Path backupUnderAlarm() throws Exception {
    RealEtcd source = tiny("source").foundAlone().awaitServing();
    try {
      fill(source);
      EtcdTools.etcdctl(source.clientUrl, "del", "/key", "--prefix");
      long revision = EtcdTools.content(source.clientUrl).revision();
      EtcdTools.etcdctl(source.clientUrl, "compact", "--physical", Long.toString(revision));
      assertTrue(alarms(source).contains(NO_SPACE));
      return EtcdTools.snapshot(source.clientUrl, dir.resolve("snapshot.db"));
    } finally {
      source.kill();
    }
  }

  @Test
  void aRestoredClusterTakesWritesAndCanRaiseAlarmsAgain() throws Exception {
    Path snapshot = backupUnderAlarm();
    RealEtcd member = tiny("a");
    Path dataDir = dir.resolve("a");
    Path prepared = dataDir.resolve("e2d/restore");
    List<Ballot.InitialMember> alone = List.of(new Ballot.InitialMember("a", member.peerUrl));
    try (EtcdRestorer restorer = RestoreBench.restorer(dataDir)) {
      restorer.restore(Request.keepingLeases(snapshot, true, prepared, "a", alone, "fresh", 0));
      restorer.adopt(prepared);
    }
    try {
      member.foundAlone().awaitServing();
      assertEquals("", alarms(member));
      EtcdTools.etcdctl(member.clientUrl, "put", "/key/after", "x".repeat(100_000));
      fill(member);
      member.kill();
      member.start("new", member.initialMember()).awaitServing();
      assertTrue(alarms(member).contains(NO_SPACE), "etcd raises its alarm again");
    } finally {
      member.kill();
    }
  }
}
