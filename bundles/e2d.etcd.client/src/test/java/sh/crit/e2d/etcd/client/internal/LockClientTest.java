package sh.crit.e2d.etcd.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.client.EtcdLock.Answer;
import sh.crit.e2d.internal.etcd.client.EtcdLock.Hold;
import sh.crit.e2d.testkit.etcd.Etcdctl;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Locks in a real etcd. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class LockClientTest {
  private static final Duration TIME = Duration.ofSeconds(20);
  private static final Duration LIFE = Duration.ofMinutes(2);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final long SMALL = 2 << 20;

  @TempDir Path dir;
  private final EtcdClient client = new EtcdClient(new PemFiles("", "", ""));
  private final EtcdLock lock = client.lock(TestClients::owner);
  private RealEtcd etcd;

  private void start(String... flags) {
    etcd = new RealEtcd("a", dir, "http");
    List.of(flags).forEach(etcd::with);
    etcd.start("new", etcd.initialMember()).awaitServing();
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> client.cluster().read(List.of(etcd.clientUrl), TIME).leaderId() != 0);
  }

  @AfterEach
  void endProcesses() {
    client.close();
    etcd.kill();
  }

  private Answer take(String claim, Duration life) throws E2dException {
    return lock.take(List.of(etcd.clientUrl), claim, life, TIME);
  }

  private Hold taken(String claim, Duration life) throws E2dException {
    return assertInstanceOf(Answer.Taken.class, take(claim, life)).hold();
  }

  private static String heldBy(Answer answer) {
    return assertInstanceOf(Answer.HeldBy.class, answer).claim();
  }

  @Test
  void theSecondCallerLearnsWhoHoldsTheLock() throws Exception {
    start();
    Hold first = taken("n1: remove n3", LIFE);

    assertEquals("n1: remove n3", heldBy(take("n2: remove n1", LIFE)));
    assertEquals(Optional.of("n1: remove n3"), lock.claim(etcd.clientUrl, TIME));

    first.close();
    assertEquals(Optional.empty(), lock.claim(etcd.clientUrl, TIME));
    Hold second = taken("n2: remove n1", LIFE);
    first.close();
    assertEquals("n2: remove n1", heldBy(take("n3: defrag", LIFE)), "released only once");
    second.close();
  }

  @Test
  void onlyTheNextProcessOfTheSameNodeTakesOverALock() throws Exception {
    start();
    List<String> urls = List.of(etcd.clientUrl);
    Hold abandoned = taken("defrag", LIFE);
    EtcdLock otherNode = client.lock(() -> new LockOwner("other", "next"));
    EtcdLock restarted = client.lock(() -> new LockOwner("node", "next"));

    assertEquals("defrag", heldBy(otherNode.take(urls, "remove", LIFE, TIME)));
    assertInstanceOf(Answer.Taken.class, restarted.take(urls, "defrag again", LIFE, TIME));

    assertEquals("defrag again", heldBy(restarted.take(urls, "remove", LIFE, TIME)));
    assertThrows(E2dException.class, () -> abandoned.renew(TIME));
  }

  @Test
  void onlyOneOfManyCallersGetsTheLock() throws Exception {
    start();
    int many = 8;
    ExecutorService threads = Executors.newFixedThreadPool(many);
    try {
      List<Callable<Answer>> wishes = new ArrayList<>();
      for (int i = 0; i < many; i++) {
        String claim = "n" + i;
        wishes.add(() -> take(claim, LIFE));
      }
      int taken = 0;
      for (Future<Answer> answer : threads.invokeAll(wishes)) {
        taken += answer.get() instanceof Answer.Taken ? 1 : 0;
      }
      assertEquals(1, taken);
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void isFreeAfterItsHolderFellUnreachable() throws Exception {
    start();
    Hold dead = taken("n1: defrag", Duration.ofSeconds(5));

    await().atMost(PATIENCE).until(() -> take("n2: defrag", LIFE) instanceof Answer.Taken);

    E2dException e = assertThrows(E2dException.class, () -> dead.renew(TIME));
    assertEquals(ErrorCode.PRECONDITION_FAILED, e.code());
    assertEquals("n2: defrag", heldBy(take("n3: defrag", LIFE)), "not taken again");
  }

  @Test
  void aRenewedLockLasts() throws Exception {
    start();
    Hold hold = taken("n1: defrag", LIFE);
    long aged = await().until(this::secondsLeft, left -> left < LIFE.toSeconds() - 2);

    // Only a renewal adds to the time that is left.
    await()
        .until(() -> {
          hold.renew(TIME);
          return secondsLeft() > aged;
        });

    assertEquals("n1: defrag", heldBy(take("n2: defrag", LIFE)));
    hold.close();
    taken("n2: defrag", LIFE).close();
  }

  /** Returns what is left of the only lease. */
  private long secondsLeft() throws Exception {
    String lease = Etcdctl.run(etcd.clientUrl, "lease", "list").lines().toList().get(1);
    String times = Etcdctl.run(etcd.clientUrl, "lease", "timetolive", lease);
    return Long.parseLong(times.strip().replaceAll(".*remaining\\((\\d+)s\\)", "$1"));
  }

  private boolean isRefused(String value) throws Exception {
    try {
      Etcdctl.run(etcd.clientUrl, "put", "/fill", value);
      return false;
    } catch (AssertionError e) {
      assertTrue(e.getMessage().contains("database space exceeded"), e.getMessage());
      return true;
    }
  }

  @Test
  void aFullDatabaseIsReportedAsFull() throws Exception {
    start("--quota-backend-bytes=" + SMALL);
    String value = "x".repeat(100_000);
    await().atMost(PATIENCE).until(() -> isRefused(value));

    Answer answer = take("n1: defrag", LIFE);

    String why = assertInstanceOf(Answer.Full.class, answer).why();
    assertTrue(why.contains("database space exceeded"), why);
  }

  /** A node's claim has a lease; a key without one would block all nodes forever. */
  @Test
  void aKeyWithoutALeaseIsReplaced() throws Exception {
    start();
    Etcdctl.run(etcd.clientUrl, "put", "/_e2d/lock/orders", "by hand");

    try (Hold hold = taken("mine", LIFE)) {
      assertEquals("mine", assertInstanceOf(Answer.HeldBy.class, take("yours", LIFE)).claim());
      hold.renew(TIME);
    }
    assertEquals("", Etcdctl.run(etcd.clientUrl, "get", "/_e2d/lock/orders"));
  }

  @Test
  void aMemberReportsTheAlarmsOfItsCluster() throws Exception {
    start("--quota-backend-bytes=" + SMALL);
    assertEquals(List.of(), client.cluster().status(etcd.clientUrl, TIME).problems());
    String large = "x".repeat(100_000);
    await()
        .atMost(PATIENCE)
        .until(() -> {
          try {
            Etcdctl.run(etcd.clientUrl, "put", "k", large);
            return false;
          } catch (AssertionError e) {
            return true;
          }
        });

    List<String> problems = client.cluster().status(etcd.clientUrl, TIME).problems();

    assertTrue(problems.stream().anyMatch(p -> p.contains("alarm:NOSPACE")), problems.toString());
  }
}
