package sh.crit.e2d.etcd.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DiskSpace;
import sh.crit.e2d.common.time.MaintenanceWindow;
import sh.crit.e2d.core.internal.companion.CompanionDefrag;
import sh.crit.e2d.core.internal.operation.OperationWait;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.client.EtcdLock.Answer;
import sh.crit.e2d.internal.etcd.client.EtcdLock.Hold;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.transport.EtcdUser;

/** A companion's defragmentation and its lock, with the real client and real etcds. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class CompanionDefragTest {
  private static final Duration TIME = Duration.ofSeconds(30);
  private static final int QUOTA = 4 << 20;

  @TempDir Path dir;
  private EtcdClient client = new EtcdClient(new PemFiles("", "", ""));
  private final List<RealEtcd> etcds = new ArrayList<>();
  private volatile Instant now = Instant.parse("2026-01-03T01:00:00Z");
  private Optional<DiskSpace> disk = Optional.empty();
  private RealEtcd first;

  private void start(int size, long quota) {
    for (int i = 0; i < size; i++) {
      etcds.add(new RealEtcd("m" + i, dir, "http").with("--quota-backend-bytes=" + quota));
    }
    if (size > 1) {
      etcds.forEach(etcd -> etcd.with(RealEtcd.STEADY));
    }
    String all = String.join(",", etcds.stream().map(RealEtcd::initialMember).toList());
    etcds.forEach(etcd -> etcd.start("new", all));
    etcds.forEach(RealEtcd::awaitServing);
    first = etcds.get(0);
  }

  @AfterEach
  void endProcesses() {
    client.close();
    etcds.forEach(RealEtcd::kill);
  }

  private CompanionDefrag companion(String window) {
    return new CompanionDefrag(
        new CompanionDefrag.Parts(
            "c",
            client.cluster(),
            client.companionLock(TestClients::owner, () -> now),
            () -> disk,
            Optional::empty,
            () -> now,
            () -> Duration.ofMillis(now.toEpochMilli()).toNanos() + System.nanoTime(),
            OperationWait.REAL),
        MaintenanceWindow.ifSet(window));
  }

  private ClusterReading reading() throws E2dException {
    return client.cluster().read(List.of(first.clientUrl), TIME);
  }

  private MemberStatus status() throws E2dException {
    return client.cluster().status(first.clientUrl, TIME);
  }

  private PreparedOperation plan(ClusterReading reading) throws E2dException {
    return companion("").prepare(reading, true, line -> {});
  }

  private Answer take() throws E2dException {
    return client
        .companionLock(TestClients::owner, () -> now)
        .take(List.of(first.clientUrl), "another", TIME, TIME);
  }

  private Hold taken() throws E2dException {
    return assertInstanceOf(Answer.Taken.class, take()).hold();
  }

  private void fillUp() {
    await()
        .atMost(TIME)
        .untilAsserted(
            () -> assertThrows(AssertionError.class, () -> first.put("k", new byte[500_000])));
  }

  private void compact() {
    first.delete("k");
    first.etcdctl("compact", "--physical", Long.toString(first.status().revision()));
  }

  private static void assertRefused(String words, Executable call) {
    String message = assertThrows(E2dException.class, call).getMessage();
    assertTrue(message.contains(words), message);
  }

  @Test
  void aFullClusterIsDefragmentedWithTheLeaderLastAndAcceptsWritesAgain() throws Exception {
    start(3, QUOTA);
    fillUp();
    compact();
    ClusterReading before = reading();
    String leader = before.member(before.leaderId()).orElseThrow().name();
    PreparedOperation plan =
        companion("")
            .prepare(
                before,
                true,
                line -> assertRefused("in progress", () -> plan(before).action().run()));
    assertTrue(plan.grave());

    List<String> done = plan.action().run();

    assertTrue(done.get(2).startsWith("the leadership moved from " + leader), done.toString());
    assertTrue(done.get(3).startsWith(leader + ": "), done.toString());
    etcds.forEach(etcd -> etcd.put("k", new byte[1_000_000]));
    assertEquals(List.of(), status().problems());
  }

  @Test
  void aLackOfDiskSpaceOrAMemberOfUnknownHealthPreventsIt() throws Exception {
    start(3, QUOTA);
    ClusterReading all = reading();
    assertRefused(
        "--without-backup", () -> companion("").prepare(all, false, line -> {}).action().run());
    disk = Optional.of(DiskSpace.of(1L << 30, 1 << 20, 0, 0, 0));
    assertRefused("free some space", () -> plan(all));
    List<Member> loopback =
        all.members().stream()
            .map(m -> new Member(m.id(), m.name(), m.peerUrls(), List.of(first.clientUrl), false))
            .toList();
    assertRefused(
        "another member answers",
        () -> plan(new ClusterReading(all.clusterId(), loopback, 0, 0, 0, first.clientUrl)));
    etcds.get(2).freeze();
    assertRefused("wait until all members are healthy", () -> plan(all));
  }

  /** An unread snapshot keeps the defragmentation from ending. */
  @Test
  void aBusyMemberCostsNoLeaseAndHoldsOthersBackWithoutTheLock() throws Exception {
    start(3, 1L << 30);
    client
        .cluster()
        .moveLeader(
            etcds.stream().map(etcd -> etcd.clientUrl).toList(),
            etcds.get(2).status().memberId(),
            TIME);
    for (int i = 0; i < 30; i++) {
      first.put("k", new byte[1 << 20]);
    }
    ClusterReading all = reading();
    RealEtcd leader = etcds.get(2);
    CompletableFuture<String> begun = new CompletableFuture<>();
    FutureTask<List<String>> pass =
        new FutureTask<>(companion("").prepare(all, true, begun::complete).action()::run);
    URLConnection request =
        URI.create(first.clientUrl + "/v3/maintenance/snapshot").toURL().openConnection();
    request.setDoOutput(true);
    request.getOutputStream().close();
    try (InputStream snapshot = request.getInputStream()) {
      leader.call("lease/grant", "{\"ID\":1,\"TTL\":9}");
      new Thread(pass).start();
      assertEquals("defragmenting m0", begun.get(1, TimeUnit.MINUTES));
      leader.call("lease/grant", "{\"ID\":2,\"TTL\":10}");
      await().atMost(TIME).until(() -> first.logText().contains("\"defragmenting\""));
      leader.delete(EtcdLock.KEY);
      assertRefused("m0 is unreachable, or is being defragmented", () -> plan(all));
      await()
          .atMost(TIME)
          .until(
              () -> client.cluster().leases(leader.clientUrl, TIME, TIME).keySet(),
              Set.of(1L)::equals);
      snapshot.transferTo(OutputStream.nullOutputStream());
    }
    String failure = assertThrows(ExecutionException.class, pass::get).getMessage();
    assertTrue(failure.matches(".*was lost.*Done so far: m0[^;]*"), failure);
  }

  @Test
  void aFullDatabaseWithAuthenticationAcceptsWritesAgain() throws Exception {
    start(1, QUOTA);
    fillUp();
    compact();
    first.etcdctl("user", "add", "root:secret");
    first.etcdctl("auth", "enable");
    client.close();
    client =
        new EtcdClient(
            PemFiles.NONE,
            new EtcdUser("root", "secret"),
            List.of(),
            Optional.empty(),
            () -> QUOTA,
            Optional.empty(),
            PemFiles.NONE);

    plan(reading()).action().run();

    first.etcdctl("--user=root:secret", "put", "k", "v");
  }

  @Test
  void theAlarmStaysWithoutSpace() throws Exception {
    start(1, QUOTA);
    fillUp();
    await().atMost(TIME).until(() -> !status().problems().isEmpty());
    // From 3.6 on, etcd reports its quota, and the client's is ignored.
    first.kill();
    first
        .with("--quota-backend-bytes=" + QUOTA / 2)
        .start("new", first.initialMember())
        .awaitServing();
    client.close();
    client =
        new EtcdClient(
            PemFiles.NONE,
            new EtcdUser("", ""),
            List.of(),
            Optional.empty(),
            () -> QUOTA / 2,
            Optional.empty(),
            PemFiles.NONE);
    first.etcdctl("defrag");

    assertRefused("NOSPACE stays", () -> plan(reading()).action().run());
    assertEquals(1, status().problems().size());
  }

  @Test
  void aLearnerMustRunAndIsLeftOut() throws Exception {
    start(1, QUOTA);
    RealEtcd learner = new RealEtcd("learner", dir, "http");
    etcds.add(learner);
    client.cluster().addLearner(List.of(first.clientUrl), learner.peerUrl, TIME);
    assertRefused("unreachable", () -> plan(reading()));
    learner.start("existing", first.initialMember() + "," + learner.initialMember()).awaitServing();

    PreparedOperation plan = plan(reading());

    assertTrue(plan.effects().toString().matches(".*only one voter.*learner is skipped.*"));
    assertEquals(1, plan.action().run().size());
  }

  @Test
  void onlyAnOpenWindowPermitsItAndAShortLeasePostponesIt() throws Exception {
    start(1, 1L << 30);
    for (int i = 0; i < 130; i++) {
      first.put(i < 55 ? "kept" + i : "k", new byte[1 << 20]);
    }
    compact();
    await()
        .atMost(TIME)
        .until(() -> {
          first.putMany("count", 1);
          return status().dbInUse() < 60 << 20;
        });
    long index = status().index();
    CompanionDefrag companion = companion("02:00-04:00");
    companion("").maintain(reading());
    companion.maintain(reading());
    assertEquals(index, status().index());

    now = now.plus(Duration.ofHours(1));
    first.call("lease/grant", "{\"TTL\":9}");
    companion.maintain(reading());
    assertTrue(companion.warning().orElseThrow().contains("lease of 9 s"));
    await()
        .atMost(TIME)
        .until(() -> client.cluster().leases(first.clientUrl, TIME, TIME).isEmpty());
    assertTrue(status().dbSize() > 120 << 20);

    first.call("lease/grant", "{\"ID\":1,\"TTL\":12}");
    first.call("lease/grant", "{\"ID\":2,\"TTL\":12}");
    first.etcdctl("put", "--lease=2", "/registry/masterleases/10.0.0.1", "");
    now = now.plus(Duration.ofHours(1));
    companion.maintain(reading());
    assertTrue(status().dbSize() < 60 << 20);
    assertEquals(Optional.empty(), companion.warning());
  }

  @Test
  void theLockOutlastsAFillingDatabaseButNotItsHolder() throws Exception {
    start(1, QUOTA);
    Hold early = taken();
    fillUp();
    early.renew(TIME);
    first.delete(EtcdLock.KEY);
    assertInstanceOf(Answer.HeldBy.class, take());

    now = now.plus(TIME).plusSeconds(1);
    Hold next = taken();
    assertRefused("lost", () -> early.renew(TIME));
    next.renew(TIME);
    assertEquals(2, status().problems().size());

    first.etcdctl("alarm", "disarm");
    assertRefused("lost", () -> next.renew(TIME));
    assertEquals(List.of(), status().problems());
  }

  @Test
  void aLeftoverLockIsRemovedOnceTheMemberHasDisarmedItsOwnAlarm() throws Exception {
    start(1, QUOTA);
    fillUp();
    taken();
    companion("").removeLeftoverLock(reading());
    assertEquals(2, status().problems().size());

    compact();
    first.etcdctl("defrag");
    first.call(
        "maintenance/alarm",
        "{\"action\":\"DEACTIVATE\",\"alarm\":\"NOSPACE\",\"memberID\":\"%s\"}"
            .formatted(Long.toUnsignedString(status().memberId())));
    assertThrows(AssertionError.class, () -> first.put("k", new byte[1]));

    companion("").removeLeftoverLock(reading());
    first.put("k", new byte[1]);
  }

  @Test
  void rivalsNeverShareTheLockOfAFullDatabase() throws Exception {
    start(1, QUOTA);
    fillUp();
    List<Callable<Answer>> rivals = List.of(this::take, this::take, this::take);
    ExecutorService threads = Executors.newFixedThreadPool(rivals.size());
    try {
      for (int round = 0; round < 10; round++) {
        List<Hold> holds = new ArrayList<>();
        for (Future<Answer> answer : threads.invokeAll(rivals)) {
          if (answer.get() instanceof Answer.Taken taken) {
            holds.add(taken.hold());
          }
        }
        assertFalse(holds.size() > 1);
        holds.forEach(Hold::close);
        assertEquals(1, status().problems().size());
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
