package sh.crit.e2d.keyspace.internal.deletions;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.data.internal.RecordReader;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.etcd.data.KeyRecord;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.keyspace.internal.follow.RecordFollower;
import sh.crit.e2d.keyspace.internal.follow.RecordListener.Round;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Follows the file of a real etcd. */
class DeletionMonitorTest {
  @TempDir Path dir;
  private RealEtcd etcd;
  private DatabaseRecords records;
  private RecordFollower follower;
  private DeletionMonitor watch;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  @BeforeEach
  void startEtcd() {
    found("first");
  }

  @AfterEach
  void stopEtcd() {
    etcd.close();
  }

  private void found(String name) {
    etcd =
        new RealEtcd(EtcdBinaries.provided(), name, dir.resolve(name)).foundAlone().awaitServing();
    records = new RecordReader(new NodeFiles(etcd.dataDir).database());
  }

  private void restart() {
    watch = new DeletionMonitor(records, dir.resolve("deletions.json"));
    follower = new RecordFollower(records, () -> now);
    look();
  }

  private void look() {
    long revision = etcd.status().revision();
    await()
        .pollInterval(Duration.ofMillis(10))
        .ignoreExceptions()
        .until(() -> records.extent().revision() == revision);
    now = now.plusSeconds(60);
    follower.poll(List.of(watch));
  }

  private void fill(String prefix, int lease) {
    etcd.call(
        "kv/txn",
        "{\"success\":"
            + IntStream.range(0, 120)
                .mapToObj(i ->
                    String.format(
                        "{\"requestPut\":{\"key\":\"%s\",\"lease\":%s}}",
                        RealEtcd.base64(prefix + i), lease))
                .toList()
            + "}");
  }

  private void assertCommands(String... expected) {
    assertEquals(
        List.of(expected), watch.recent().stream().map(MassDeletionView::command).toList());
  }

  @Test
  void leasesAreNoEventsAndNeitherRestartsNorCompactionsLoseOne() {
    etcd.call("lease/grant", "{\"ID\":7,\"TTL\":600}");
    fill("/locks/", 7);
    fill("/a/", 7);
    fill("/a/", 0);
    fill("/b/", 0);
    etcd.etcdctl("compact", "--physical", "5");
    restart();
    etcd.etcdctl("lease", "revoke", "7");
    look();
    assertCommands();

    etcd.etcdctl("del", "--prefix", "/a/");
    look();
    etcd.etcdctl("compact", "--physical", "7");
    etcd.etcdctl("del", "--prefix", "/b/");
    etcd.etcdctl("defrag");
    restart();
    restart();
    assertCommands("e2d undelete --prefix /b/ --at 7", "e2d undelete --prefix /a/ --at 6");
    assertTrue(watch.recent().stream().allMatch(each -> each.keys() == 120 && each.ended()));
  }

  @Test
  void aNewClusterIsFollowedOnceItCannotBeAMemberThatCatchesUp() {
    restart();
    fill("/a/", 0);
    fill("/a/", 0);
    etcd.etcdctl("del", "--prefix", "/a/");
    look();
    etcd.close();
    found("second");
    fill("/b/", 0);
    etcd.etcdctl("del", "--prefix", "/b/");
    restart();
    assertCommands("e2d undelete --prefix /a/ --at 3");
    now = now.plus(Duration.ofMinutes(5));
    look();
    assertCommands("e2d undelete --prefix /b/ --at 2", "");
    assertEquals(
        List.of("e2d undelete --prefix /b/", ""),
        watch.recent(true).stream().map(MassDeletionView::command).toList(),
        "the revisions of a standby mean nothing to its primary");
  }

  @Test
  void eachRestoreTakesTheCommandsAway() {
    assumeTrue(EtcdBinaries.provided().has("etcdutl"), "etcd 3.4 cannot raise revisions");
    fill("/a/", 0);
    String backup = dir.resolve("backup").toString();
    etcd.etcdctl("snapshot", "save", backup);
    restart();
    for (String bump : List.of("1000000000", "1006000000")) {
      etcd.tool(
          "etcdutl",
          "snapshot",
          "restore",
          backup,
          "--data-dir=" + dir.resolve(bump),
          "--bump-revision=" + bump,
          "--mark-compacted");
      etcd.close();
      found(bump);
      etcd.etcdctl("del", "--prefix", "/a/");
      restart();
    }
    assertCommands("e2d undelete --prefix /a/ --at 1006000002", "");
  }

  @Test
  void aCountSaysSoIfTooManyLeasesMakeItInexact() throws Exception {
    restart();
    Round round = new Round(now, now.plusSeconds(60), 2, 4, true);
    watch.begin(round);
    take("/first", 2, 1, 0);
    take("/leased/", 3, 500_000, 7);
    take("/a/", 4, 2000, 0);
    watch.end(round);

    MassDeletionView found = watch.recent().get(0);
    assertTrue(found.keys() < 2000, found::toString);
    assertTrue(found.summary().startsWith("at least 1,9"), found::summary);
  }

  /** Passes one revision on, which writes keys if they have a lease, and otherwise deletes them. */
  private void take(String prefix, long revision, int keys, long lease) throws E2dException {
    for (int i = 0; i < keys; i++) {
      Position position = new Position(revision, i);
      watch.take(
          new KeyRecord(position, Bytes.of(prefix + i), lease == 0, 0, 0, lease, 0),
          () -> Bytes.of(""));
    }
  }
}
