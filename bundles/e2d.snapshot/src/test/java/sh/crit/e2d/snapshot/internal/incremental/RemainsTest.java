package sh.crit.e2d.snapshot.internal.incremental;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.data.internal.EtcdDataDirectory;
import sh.crit.e2d.etcd.data.internal.RecordReader;
import sh.crit.e2d.etcd.restore.internal.writer.PendingRecovery;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.etcd.restore.MemberRemains;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.internal.snapshot.Backups.Offer;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.slots.Slots;

/** Real members lose their quorum or are stopped, and a restore brings back what they had. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
@Slots(2)
class RemainsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** With this, only a snapshot or a clean stop brings puts into the database. */
  private static final String LAGGING = "--backend-batch-interval=1h";

  @TempDir Path dir;
  private RemainsBench bench;

  @BeforeEach
  void start() throws IOException {
    bench = new RemainsBench(dir, EtcdBinaries.provided());
  }

  @AfterEach
  void stop() {
    bench.close();
  }

  private RealEtcd backedUp(String... flags) throws E2dException {
    RealEtcd etcd = bench.member("a").foundAlone(flags).awaitSettled();
    etcd.putMany("old", 3);
    bench.backUp(etcd);
    return etcd;
  }

  private RealEtcd assertComesBack(RealEtcd etcd, Runnable end, int backups) throws E2dException {
    String keys = bench.keys(etcd);
    end.run();
    bench.storeRemains(etcd);
    Offer first = bench.offer();
    bench.storeRemains(etcd);
    assertEquals(first, bench.offer());
    assertEquals(backups, bench.backups());
    RealEtcd restored = bench.restore();
    assertEquals(keys, bench.keys(restored));
    return restored;
  }

  private void assertRefused(RealEtcd etcd, String why) throws E2dException {
    Offer before = bench.offer();
    String message = assertThrows(E2dException.class, () -> bench.storeRemains(etcd)).getMessage();
    assertTrue(message.contains(why), message);
    assertEquals(before, bench.offer());
  }

  private void protect(RealEtcd etcd) {
    etcd.etcdctl("user", "add", "root:secret");
    etcd.etcdctl("auth", "enable");
    bench.password = "secret";
  }

  @Test
  void theFilesOfARecoveredMemberBeginATimeline() throws Exception {
    RealEtcd etcd = backedUp("--snapshot-count=1");
    String url = dir.resolve("store/etcd.snapshot").toUri().toString();
    Replication store = bench.node(etcd).replication();
    String before = bench.offer().id();
    etcd.stop();
    new PendingRecovery(LastSessions.NONE, Optional.empty())
        .apply(new NodeFiles(etcd.dataDir), new RestoreTime(System.currentTimeMillis()), false);

    bench.storeRemains(etcd);

    String after = bench.offer().id();
    assertEquals(store.term(url, before) + RestoreTime.TERM_BUMP, store.term(url, after));
    assertEquals(store.history(url, before).timeline() + 1, store.history(url, after).timeline());
  }

  @Test
  void aStoppedMemberContinuesTheChain() throws Exception {
    RealEtcd etcd = backedUp();
    etcd.call("lease/grant", "{\"ID\":7,\"TTL\":900}");
    etcd.etcdctl("put", "lock", "held", "--lease=7");
    for (int i = 0; i < 6; i++) {
      etcd.put("old-large", new byte[1 << 20]);
    }
    etcd.etcdctl("del", "old", "--prefix");
    RealEtcd restored = assertComesBack(etcd, etcd::stop, 1);
    assertTrue(restored.etcdctl("lease", "timetolive", "7").contains("TTL(900s)"));
  }

  @Test
  void writesThatAreOnlyInTheLogComeBack() throws Exception {
    RealEtcd etcd = backedUp(LAGGING);
    etcd.putMany("new", 5);
    assertEquals(4, new RecordReader(new NodeFiles(etcd.dataDir).database()).extent().revision());
    assertComesBack(etcd, etcd::kill, 1);
    assertFalse(Files.exists(etcd.dataDir.resolve("e2d/remains")));
  }

  @Test
  void aWriteThatAFenceRefusedStaysRefused() throws Exception {
    RealEtcd etcd = backedUp(LAGGING);
    etcd.call("maintenance/alarm", "{\"action\":1,\"memberID\":5,\"alarm\":1}");
    bench.backUp(etcd);
    assertThrows(AssertionError.class, () -> etcd.putMany("refused", 1));
    assertComesBack(etcd, etcd::kill, 2);
  }

  @Test
  void newUsersTakeAFullBackup() throws Exception {
    RealEtcd etcd = backedUp(LAGGING);
    protect(etcd);
    etcd.etcdctl("--user=root:secret", "put", "private", "value");
    RealEtcd restored = assertComesBack(etcd, etcd::kill, 2);
    assertThrows(AssertionError.class, () -> restored.etcdctl("get", "private"));
  }

  @Test
  void compactedChangesTakeAFullBackup() throws Exception {
    RealEtcd etcd = backedUp();
    etcd.delete("old0");
    etcd.putMany("new", 2);
    etcd.etcdctl("compact", "6", "--physical");
    assertComesBack(etcd, etcd::stop, 2);
  }

  @Test
  void membersStoreAtOnceAndTheFreshestCounts() throws Exception {
    List<RealEtcd> all = bench.three();
    bench.backUp(all.get(0));
    RemainsBench.write("all", all);
    all.get(2).stop();
    RemainsBench.write("two", all.subList(0, 2));
    String keys = bench.keys(all.get(0));
    all.get(1).kill();
    all.get(0).stop();
    List<FutureTask<Boolean>> tasks = new ArrayList<>();
    for (RealEtcd etcd : all) {
      BackupNode node = bench.node(etcd);
      tasks.add(
          new FutureTask<>(() -> {
            node.service().storeRemains();
            return true;
          }));
    }
    tasks.forEach(task -> new Thread(task).start());
    for (FutureTask<Boolean> task : tasks) {
      assertTrue(task.get());
    }
    assertEquals(1, bench.backups());
    assertEquals(keys, bench.keys(bench.restore()));
  }

  @Test
  void aLearnerMakesAFullBackupWhereNoChangesAreRecorded() throws Exception {
    bench.deltaInterval = Duration.ZERO;
    RealEtcd voter = backedUp();
    RealEtcd learner = bench.member("learner");
    bench.storeRemains(learner);
    voter.etcdctl("member", "add", "learner", "--learner", "--peer-urls=" + learner.peerUrl);
    learner.start("existing", voter.initialMember() + "," + learner.initialMember()).awaitSettled();
    RemainsBench.write("new", List.of(voter, learner));
    String keys = bench.keys(voter);
    voter.kill();
    learner.stop();
    bench.storeRemains(learner);
    assertEquals(2, bench.backups());
    assertEquals(keys, bench.keys(bench.restore()));
  }

  @Test
  void aRestoredClusterTakesTheStoreOverAndNoOtherDoes() throws Exception {
    RealEtcd previous = backedUp();
    RealEtcd restored = bench.restore();
    restored.put("/_e2d/snapshot", ("{\"backup\":\"" + bench.offer().id() + "\"}").getBytes(UTF_8));
    assertComesBack(restored, restored::stop, 2);
    previous.putMany("late", 9);
    previous.stop();
    assertRefused(previous, "has replaced this one");
    RealEtcd stranger = bench.member("stranger").foundAlone().awaitSettled();
    stranger.putMany("other", 9);
    stranger.stop();
    assertRefused(stranger, "beside the backups of another cluster");
  }

  @Test
  void aHistoryThatARecoveryGaveUpIsNotStored() throws Exception {
    List<RealEtcd> all = bench.three();
    RealEtcd lagging = all.get(2);
    RemainsBench.write("all", all);
    lagging.stop();
    RemainsBench.write("lost", all.subList(0, 2));
    long term = all.get(0).status().term();
    all.forEach(RealEtcd::kill);
    do {
      lagging.kill();
      lagging.foundAlone("--force-new-cluster").awaitSettled();
    } while (lagging.status().term() <= term);
    lagging.putMany("recovered", 1);
    bench.backUp(lagging);
    assertRefused(all.get(0), "another history");
  }

  @Test
  void aSurvivorStoresItsWritesWithoutALogin() throws Exception {
    List<RealEtcd> all = bench.three();
    RealEtcd survivor = all.get(0);
    protect(survivor);
    bench.backUp(survivor);
    survivor.etcdctl("--user=root:secret", "put", "last", "value");
    String keys = bench.keys(survivor);
    all.subList(1, 3).forEach(RealEtcd::kill);
    NodeFiles files = new NodeFiles(survivor.dataDir);
    Files.createDirectories(files.home());
    ProcessRecord.of(ProcessHandle.current().pid()).orElseThrow().write(files.etcdPid());
    BackupNode node = bench.node(survivor);
    node.start();
    await().atMost(PATIENCE).until(() -> node.service().changesRevision() == 2);
    assertEquals(keys, bench.keys(bench.restore()));
    DataDescriptor data = new EtcdDataDirectory(files, Clock.systemUTC()).inspect();
    Offer offer = bench.offer();
    assertTrue(offer.term() <= data.lastTerm() && offer.index() <= data.index(), offer.toString());
  }

  @Test
  void theMajorityRecordsOnAfterAMinorityHasStored() throws Exception {
    List<RealEtcd> all = bench.three();
    bench.backUp(all.get(0));
    bench.deltaInterval = Duration.ofMinutes(2);
    BackupNode leader = bench.node(all.get(0), () -> true);
    leader.start();
    RemainsBench.write("first", all);
    awaitRecorded(leader, 6);
    RemainsBench.write("all", all);
    all.get(2).stop();
    bench.storeRemains(all.get(2));
    RemainsBench.write("two", all.subList(0, 2));
    awaitRecorded(leader, 16);
    assertEquals(List.of(), leader.warnings());
    assertEquals(bench.keys(all.get(0)), bench.keys(bench.restore()));
  }

  private static void awaitRecorded(BackupNode leader, long revision) {
    leader.replication().flush(revision);
    awaitStored(leader, revision);
  }

  private static void awaitStored(BackupNode leader, long revision) {
    await()
        .atMost(PATIENCE)
        .until(() -> leader.offers().newest().orElseThrow().revision() == revision);
  }

  @Test
  void aFileThatChangesIsNoSnapshot() throws Exception {
    RealEtcd etcd = backedUp();
    try (MemberRemains remains = bench.restorer(etcd).remains().orElseThrow();
        EtcdContent.Snapshot snapshot = remains.snapshot()) {
      etcd.putMany("new", 1);
      etcd.stop();
      assertThrows(IOException.class, () -> snapshot.stream().readAllBytes());
    }
  }

  @Test
  void anInitialMemberThatWaitsForTheOthersStoresNothing() throws Exception {
    RealEtcd previous = backedUp();
    previous.stop();
    RealEtcd initialMember = bench.member("founder");
    List<Ballot.InitialMember> initialMembers =
        Stream.of(initialMember, bench.member("late"))
            .map(etcd -> new Ballot.InitialMember(etcd.name, etcd.peerUrl))
            .toList();
    Path database = new NodeFiles(previous.dataDir).database();
    bench
        .restorer(previous)
        .restore(
            EtcdRestore.Request.keepingLeases(
                database,
                false,
                initialMember.dataDir,
                initialMember.name,
                initialMembers,
                "new",
                0));
    initialMember.foundAlone();
    await()
        .atMost(PATIENCE)
        .until(() -> initialMember.logText().contains("starting a new election"));
    initialMember.kill();
    bench.storeRemains(initialMember);
    assertEquals(1, bench.backups());
  }

  @Test
  void aMemberThatIsKilledBeforeItsFirstBackupMakesOne() throws Exception {
    RealEtcd etcd = bench.member("a").foundAlone().awaitSettled();
    etcd.stop();
    etcd.foundAlone(LAGGING).awaitSettled();
    etcd.putMany("new", 3);
    assertComesBack(etcd, etcd::kill, 1);
  }

  @Test
  void changesAreStoredWhenANodeBeginsAndCeasesToLead() throws Exception {
    List<RealEtcd> all = bench.three();
    RealEtcd etcd = all.get(0);
    moveLeader(all, etcd);
    bench.backUp(etcd);
    etcd.putMany("before", 1);
    bench.deltaInterval = Duration.ofMinutes(2);
    AtomicInteger asked = new AtomicInteger();
    AtomicBoolean leads = new AtomicBoolean(true);
    BackupNode node = bench.node(etcd, () -> asked.incrementAndGet() > 1 && leads.get());
    node.start();
    awaitStored(node, 2);
    etcd.putMany("during", 1);
    await().atMost(PATIENCE).until(() -> asked.get() > 4); // by then the next turn has begun
    moveLeader(all, all.get(1));
    leads.set(false);
    awaitStored(node, 3);
    assertEquals(1, bench.backups());
  }

  private static void moveLeader(List<RealEtcd> all, RealEtcd to) {
    String endpoints = all.stream().map(etcd -> etcd.clientUrl).collect(Collectors.joining(","));
    to.etcdctl("--endpoints=" + endpoints, "move-leader", Long.toHexString(to.status().memberId()));
  }
}
