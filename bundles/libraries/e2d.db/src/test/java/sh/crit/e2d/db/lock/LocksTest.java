package sh.crit.e2d.db.lock;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.testing.HoldingProxy;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Locks and elections of several clients. */
@ExtendWith(SharedEtcd.class)
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class LocksTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  record Order(@Id String name, long token) {}

  private E2dbConfig config;
  private RealEtcd etcd;
  private E2db db;
  private E2db other;
  private E2dbTable<Order> orders;

  @BeforeEach
  void open(RealEtcd server, E2dbConfig space) {
    config = space;
    etcd = server;
    db = E2db.connect(space);
    other = E2db.connect(space);
    orders = db.table(Order.class);
  }

  @AfterEach
  void close() {
    db.close();
    other.close();
  }

  private static HeldLock take(E2db client, String name) {
    return client.locks().acquire(name, LONG).orElseThrow();
  }

  private String queue() {
    return etcd.etcdctl("get", "--prefix", "--keys-only", "/e2db/" + config.namespace() + "/lock/");
  }

  @Test
  void aLockIsPassedOnInOrder() throws Exception {
    HeldLock first = take(db, "any name/at all");
    assertTrue(first.isHeld());
    assertEquals(Optional.empty(), other.locks().acquire("any name/at all", Duration.ZERO));
    Duration shortly = Duration.ofMillis(50);
    assertEquals(Optional.empty(), other.locks().acquire("any name/at all", shortly));
    assertEquals(1, queue().lines().filter(line -> !line.isEmpty()).count(), "nobody is waiting");
    take(other, "another").close();

    CompletableFuture<HeldLock> next =
        CompletableFuture.supplyAsync(
            () -> take(other, "any name/at all"), Thread.ofPlatform().daemon()::start);
    await().until(() -> queue().lines().filter(line -> !line.isEmpty()).count() == 2);
    assertFalse(next.isDone());
    first.close();
    assertFalse(first.isHeld());
    HeldLock second = next.get(1, TimeUnit.MINUTES);
    assertTrue(second.token() > first.token());
    second.close();
    assertEquals("", queue().strip());
  }

  @Test
  void locksExcludeEachOther() throws Exception {
    orders.insert(new Order("all", 0));
    ExecutorService threads = Executors.newFixedThreadPool(6);
    try {
      List<Future<?>> writers = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        E2db client = i % 2 == 0 ? db : other;
        writers.add(threads.submit(() -> count(client, 5)));
      }
      for (Future<?> writer : writers) {
        writer.get(1, TimeUnit.MINUTES);
      }
    } finally {
      threads.shutdownNow();
    }
    assertEquals(30, orders.get("all").orElseThrow().token());
  }

  private static void count(E2db client, int times) {
    E2dbTable<Order> table = client.table(Order.class);
    for (int i = 0; i < times; i++) {
      try (HeldLock lock = take(client, "counter")) {
        assertTrue(lock.isHeld());
        long seen = table.get("all").orElseThrow().token();
        table.update(new Order("all", seen + 1));
      }
    }
  }

  @Test
  void aTransactionCommitsOnlyWhileTheLockIsHeld() {
    try (HeldLock lock = db.locks(Duration.ofMinutes(10)).acquire("guard", LONG).orElseThrow()) {
      db.execute(tx -> {
        tx.holding(lock);
        tx.in(orders).insert(new Order("a", lock.token()));
      });
      E2dbException lost =
          assertThrows(
              E2dbException.class,
              () ->
                  db.execute(tx -> {
                    tx.holding(lock);
                    tx.in(orders).insert(new Order("b", lock.token()));
                    // As if the lease expired here, before the holder is notified.
                    etcd.etcdctl("del", "--prefix", "/e2db/" + config.namespace() + "/lock/");
                    assertTrue(lock.isHeld());
                  }));
      assertEquals(Reason.LOCK_LOST, lost.reason());
      assertEquals(1, orders.count());
    }
    HeldLock closed = take(db, "guard");
    closed.close();
    assertEquals(
        Reason.LOCK_LOST,
        assertThrows(E2dbException.class, () -> db.execute(tx -> tx.holding(closed))).reason());
  }

  @Test
  void aDisconnectedHolderIsNotifiedBeforeAnotherGetsTheLock() throws IOException {
    try (HoldingProxy proxy = new HoldingProxy(etcd.clientUrl);
        E2db far =
            E2db.connect(
                E2dbConfig.of(proxy.url())
                    .withFixedEndpoints()
                    .withNamespace(config.namespace()))) {
      HeldLock lost = far.locks(Duration.ofMillis(5900)).acquire("far", LONG).orElseThrow();
      CompletableFuture<String> notice = new CompletableFuture<>();
      lost.onLoss(notice::complete);
      assertTrue(lost.isHeld());
      proxy.cut();
      HeldLock next = take(other, "far");
      assertFalse(lost.isHeld());
      assertTrue(next.token() > lost.token());
      assertTrue(notice.orTimeout(1, TimeUnit.MINUTES).join().contains("has not answered"));
      next.close();
    }
  }

  @Test
  void theLeaseOfALockIsRenewed() {
    HeldLock lock = db.locks(Duration.ofSeconds(7)).acquire("kept", LONG).orElseThrow();
    assertEquals(Optional.empty(), other.locks().acquire("kept", Duration.ofSeconds(10)));
    assertTrue(lock.isHeld());
    CompletableFuture<String> notice = new CompletableFuture<>();
    lock.onLoss(notice::complete);
    etcd.etcdctl("del", "--prefix", "/e2db/" + config.namespace() + "/lock/kept/");
    assertTrue(notice.orTimeout(1, TimeUnit.MINUTES).join().contains("was deleted"));
    assertFalse(lock.isHeld());
    CompletableFuture<String> late = new CompletableFuture<>();
    lock.onLoss(late::complete);
    assertTrue(late.isDone());
    lock.close();
  }

  @Test
  void closingTheDatabaseReleasesItsLocks() {
    CompletableFuture<String> notice = new CompletableFuture<>();
    HeldLock left = take(db, "left");
    left.onLoss(cause -> {
      throw new AssertionError("a mistake of the holder");
    });
    left.onLoss(null);
    left.onLoss(cause -> throwUnchecked(new IOException("as in Kotlin")));
    left.onLoss(notice::complete);
    db.close();
    assertTrue(notice.join().contains("closed"));
    assertTrue(other.locks().acquire("left", Duration.ZERO).isPresent());
  }

  @SuppressWarnings("unchecked")
  private static <X extends Throwable> void throwUnchecked(Throwable failure) throws X {
    throw (X) failure;
  }

  @Test
  void etcdctlJoinsTheQueue() {
    HeldLock lock = take(db, "ctl");
    String name = "/e2db/" + config.namespace() + "/lock/ctl";
    CompletableFuture<String> ctl =
        CompletableFuture.supplyAsync(
            () -> etcd.etcdctl("lock", name, "echo", "mine"), Thread.ofPlatform().daemon()::start);
    await().until(() -> queue().lines().filter(line -> !line.isEmpty()).count() == 2);
    assertFalse(ctl.isDone());
    lock.close();
    assertTrue(ctl.orTimeout(1, TimeUnit.MINUTES).join().contains("mine"));
  }

  @Test
  void oneClientLeadsAndAllSeeIt() throws Exception {
    Election mine = db.locks().election("boss");
    Election yours = other.locks().election("boss");
    assertEquals(Optional.empty(), yours.leader());
    Leadership ann = mine.campaign("ann", LONG).orElseThrow();
    Optional<Leader> known = yours.leader();
    assertEquals(Optional.of(new Leader("ann", ann.token())), known);
    assertEquals(known, yours.observe(known, Duration.ofMillis(50)));

    ann.proclaim("ann:2");
    Optional<Leader> moved = yours.observe(known, LONG);
    assertEquals("ann:2", moved.orElseThrow().value());

    CompletableFuture<Leadership> bob =
        CompletableFuture.supplyAsync(
            () -> yours.campaign("bob", LONG).orElseThrow(), Thread.ofPlatform().daemon()::start);
    CompletableFuture<Optional<Leader>> seen =
        CompletableFuture.supplyAsync(
            () -> mine.observe(moved, LONG), Thread.ofPlatform().daemon()::start);
    ann.close();
    Leadership next = bob.get(1, TimeUnit.MINUTES);
    assertTrue(seen.get(1, TimeUnit.MINUTES).map(Leader::value).orElse("bob").equals("bob"));
    assertEquals(Optional.of(new Leader("bob", next.token())), mine.leader());
    E2dbException lost = assertThrows(E2dbException.class, () -> ann.proclaim("ann"));
    assertEquals(Reason.LOCK_LOST, lost.reason());
    next.close();
  }

  @Test
  void aDelayedValueOfALeaderIsIgnored() throws IOException {
    try (HoldingProxy proxy = new HoldingProxy(etcd.clientUrl);
        E2db both =
            E2db.connect(
                E2dbConfig.of(proxy.url(), etcd.clientUrl).withNamespace(config.namespace()))) {
      Election election = both.locks(LONG).election("late");
      Leadership leading = election.campaign("first", LONG).orElseThrow();
      proxy.holdRequests();
      leading.proclaim("a");
      leading.proclaim("b");
      proxy.release();
      await()
          .during(Duration.ofSeconds(1))
          .until(() -> election.leader().orElseThrow().value().equals("b"));
    }
  }

  /** Otherwise a delayed request could create the key of a released lock again. */
  @Test
  void aReleasedLockLeavesNoLease() {
    HeldLock lock = take(db, "brief");
    String key = queue().strip();
    String lease = key.substring(key.lastIndexOf('/') + 1);
    assertTrue(etcd.etcdctl("lease", "timetolive", lease).contains("remaining"));
    lock.close();
    assertTrue(etcd.etcdctl("lease", "timetolive", lease).contains("already expired"));
  }

  @Test
  void invalidNamesAndTimesAreRefused() {
    assertEquals(
        Reason.BAD_CONFIGURATION,
        assertThrows(E2dbException.class, () -> db.locks(Duration.ofMillis(10))).reason());
    assertEquals(
        Reason.BAD_VALUE,
        assertThrows(E2dbException.class, () -> db.locks().acquire("", LONG)).reason());
  }

  private static void badValue(String message, Executable call) {
    E2dbException refusal = assertThrows(E2dbException.class, call);
    assertEquals(Reason.BAD_VALUE, refusal.reason());
    assertTrue(refusal.getMessage().contains(message), refusal::getMessage);
  }

  /** Half of a character would become a question mark, and the lock that of another name. */
  @Test
  void halfACharacterIsRefusedInNamesAndValues() {
    HeldLock other = take(db, "why?");
    badValue("half of a character", () -> db.locks().acquire("why\uD83D", Duration.ZERO));
    other.close();
    badValue("half of a character", () -> db.locks().election("why\uD83D"));
    Election election = db.locks().election("why?");
    badValue("half of a character", () -> election.campaign("\uD83D", LONG));
    badValue("is null", () -> election.campaign(null, LONG));
    try (Leadership leading = election.campaign("\uD83D\uDE00", LONG).orElseThrow()) {
      badValue("half of a character", () -> leading.proclaim("\uDE00"));
      assertEquals("\uD83D\uDE00", election.leader().orElseThrow().value());
    }
  }
}
