package sh.crit.e2d.db.serial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Increment;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Transaction;
import sh.crit.e2d.db.Unique;
import sh.crit.e2d.db.serial.History.Done;
import sh.crit.e2d.db.serial.History.Version;
import sh.crit.e2d.db.testing.RealCluster;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Sixteen writers with four clients on three members, while leaders are killed. */
@Tag("long")
class ConcurrencyTest {
  private static final int CLIENTS = 4;
  private static final int WRITERS = 16;
  private static final int EACH = 60;
  private static final int ACCOUNTS = 8;
  private static final long MONEY = 1000;
  private static final int NAMES = 40;

  record Checking(@Id int id, @Index long balance, long version, String by) {}

  record Savings(@Id int id, @Index long balance, long version, String by) {}

  record Counter(@Id String name, long value, long version, String by) {}

  record Claim(@Id @Increment long id, @Unique String name, @Index String by) {}

  record Note(@Id @Increment long id, @Index String by) {}

  /** The state of one client. */
  private record Client(
      E2db db,
      E2dbTable<Checking> checking,
      E2dbTable<Savings> savings,
      E2dbTable<Counter> counters,
      E2dbTable<Claim> claims,
      E2dbTable<Note> notes) {
    static Client of(E2db db) {
      return new Client(
          db,
          db.table(Checking.class),
          db.table(Savings.class),
          db.table(Counter.class),
          db.table(Claim.class),
          db.table(Note.class));
    }
  }

  private final History history = new History();

  /** Records which client got a name. */
  private final Set<String> claimed = ConcurrentHashMap.newKeySet();

  /** Transactions with an unknown outcome, which the rows must resolve. */
  private final Set<Done> open = ConcurrentHashMap.newKeySet();

  private final AtomicInteger done = new AtomicInteger();
  @TempDir Path dir;

  @Test
  void concurrentTransactionsAreSerializable() throws Exception {
    List<Client> clients = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try (RealCluster cluster = new RealCluster(dir)) {
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(Client.of(E2db.connect(cluster.config())));
      }
      prepare(clients.get(0));
      List<Future<?>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        int writer = i;
        writers.add(threads.submit(() -> write(clients.get(writer % CLIENTS), writer)));
      }
      for (int part = 1; part <= 2; part++) {
        awaitDone(part * WRITERS * EACH / 3, writers);
        RealEtcd leader = cluster.leader();
        leader.kill();
        awaitDone(part * WRITERS * EACH / 3 + WRITERS * 4, writers);
        cluster.restart(leader);
      }
      for (Future<?> writer : writers) {
        writer.get(3, TimeUnit.MINUTES);
      }
      check(clients.get(0));
    } finally {
      threads.shutdownNow();
      clients.forEach(client -> client.db().close());
    }
  }

  private void awaitDone(int count, List<Future<?>> writers) {
    org.awaitility.Awaitility.await()
        .atMost(java.time.Duration.ofMinutes(3))
        .until(() -> done.get() >= count || writers.stream().allMatch(Future::isDone));
  }

  private static void prepare(Client client) {
    client
        .db()
        .execute(tx -> {
          for (int i = 0; i < ACCOUNTS; i++) {
            tx.in(client.checking()).insert(new Checking(i, MONEY, 0, ""));
            tx.in(client.savings()).insert(new Savings(i, MONEY, 0, ""));
          }
          tx.in(client.counters()).insert(new Counter("all", 0, 0, ""));
          tx.in(client.counters()).insert(new Counter("notes", 0, 0, ""));
        });
  }

  private Void write(Client client, int writer) {
    Random random = new Random(writer);
    for (int i = 0; i < EACH; i++) {
      String name = writer + "-" + i;
      Done[] doing = new Done[1];
      try {
        switch (random.nextInt(10)) {
          case 0, 1 -> claim(client, name, "name" + random.nextInt(NAMES));
          case 2 -> history.add(note(client, name, doing));
          case 3, 4 -> history.add(count(client, name, doing));
          case 5, 6 -> history.add(readOnly(client, name));
          default -> history.add(transfer(client, name, random.nextLong(), doing));
        }
      } catch (E2dbException e) {
        assertTrue(
            e.reason() == Reason.OUTCOME_UNKNOWN || e.reason() == Reason.UNAVAILABLE, () -> "" + e);
        if (e.reason() == Reason.OUTCOME_UNKNOWN) {
          open.add(doing[0] == null ? new Done(name, Set.of(), Set.of()) : doing[0]);
        }
      }
      done.incrementAndGet();
    }
    return null;
  }

  private void claim(Client client, String by, String name) {
    try {
      client.claims().insert(new Claim(0, name, by));
      claimed.add(by);
    } catch (E2dbException e) {
      if (e.reason() != Reason.NOT_UNIQUE) {
        throw e;
      }
    }
  }

  /** Adds a row, and counts the rows in another table. */
  private Done note(Client client, String by, Done[] doing) {
    return client
        .db()
        .transact(tx -> {
          tx.in(client.notes()).insert(new Note(0, by));
          return increment(tx, client, "notes", by, doing);
        });
  }

  private static Done count(Client client, String name, Done[] doing) {
    return client.db().transact(tx -> increment(tx, client, "all", name, doing));
  }

  private static Done increment(
      Transaction tx, Client client, String counter, String by, Done[] doing) {
    Counter c = tx.in(client.counters()).get(counter).orElseThrow();
    tx.in(client.counters()).update(new Counter(counter, c.value() + 1, c.version() + 1, by));
    doing[0] =
        new Done(
            by,
            Set.of(new Version(counter, c.version())),
            Set.of(new Version(counter, c.version() + 1)));
    return doing[0];
  }

  /**
   * Reads all accounts and counts rows: the total of all accounts never changes, and every row is
   * counted.
   */
  private static Done readOnly(Client client, String name) {
    return client
        .db()
        .transact(tx -> {
          List<Checking> checking = tx.in(client.checking()).all();
          List<Savings> savings = tx.in(client.savings()).query().orderBy("balance").list();
          Set<Version> read = new HashSet<>();
          checking.forEach(c -> read.add(new Version("c" + c.id(), c.version())));
          savings.forEach(s -> read.add(new Version("s" + s.id(), s.version())));
          long sum =
              checking.stream().mapToLong(Checking::balance).sum()
                  + savings.stream().mapToLong(Savings::balance).sum();
          assertEquals(2 * ACCOUNTS * MONEY, sum);
          Counter notes = tx.in(client.counters()).get("notes").orElseThrow();
          assertEquals(notes.value(), tx.in(client.notes()).count());
          read.add(new Version("notes", notes.version()));
          return new Done(name, read, Set.of());
        });
  }

  private static Done transfer(Client client, String name, long seed, Done[] doing) {
    return client
        .db()
        .transact(tx -> {
          Random random = new Random(seed);
          int from = random.nextInt(ACCOUNTS);
          int to = random.nextInt(ACCOUNTS);
          long amount = random.nextInt(50);
          Checking c = tx.in(client.checking()).get(from).orElseThrow();
          Savings s = tx.in(client.savings()).get(to).orElseThrow();
          tx.in(client.checking())
              .update(new Checking(from, c.balance() - amount, c.version() + 1, name));
          tx.in(client.savings())
              .update(new Savings(to, s.balance() + amount, s.version() + 1, name));
          doing[0] =
              new Done(
                  name,
                  Set.of(new Version("c" + from, c.version()), new Version("s" + to, s.version())),
                  Set.of(
                      new Version("c" + from, c.version() + 1),
                      new Version("s" + to, s.version() + 1)));
          return doing[0];
        });
  }

  private void check(Client client) {
    List<Checking> checking = client.checking().all();
    List<Savings> savings = client.savings().all();
    List<Counter> counters = client.counters().all();
    long sum =
        checking.stream().mapToLong(Checking::balance).sum()
            + savings.stream().mapToLong(Savings::balance).sum();
    assertEquals(2 * ACCOUNTS * MONEY, sum);

    Map<String, Long> last = new HashMap<>();
    checking.forEach(c -> last.put("c" + c.id(), c.version()));
    savings.forEach(s -> last.put("s" + s.id(), s.version()));
    counters.forEach(c -> last.put(c.name(), c.version()));
    history.settle(open, last);
    assertEquals(List.of(), history.contradictions());
    assertTrue(history.size() > WRITERS * EACH / 2, () -> "only " + history.size());
    counters.forEach(c -> assertEquals(history.writers(c.name()), c.value(), c.name()));

    claims(client.claims());
    List<Note> notes = client.notes().all();
    assertEquals(history.writers("notes"), notes.size());
    for (int i = 0; i < notes.size(); i++) {
      assertEquals(i + 1, notes.get(i).id(), "numbers without gaps");
    }
    for (E2dbTable<?> table :
        List.of(client.checking(), client.savings(), client.claims(), client.notes())) {
      assertEquals(0, client.db().reindex(table), table.name());
    }
  }

  /**
   * Each name has one row, and each row belongs to a client that got it, or whose outcome was
   * unknown.
   */
  private void claims(E2dbTable<Claim> table) {
    List<Claim> claims = table.all();
    assertEquals(claims.size(), claims.stream().map(Claim::name).distinct().count());
    Set<String> doubtful = new HashSet<>(open.stream().map(Done::name).toList());
    Set<String> won = new HashSet<>(claims.stream().map(Claim::by).toList());
    won.removeIf(by -> doubtful.contains(by) && !claimed.contains(by));
    assertEquals(claimed, won);
    for (Claim claim : claims) {
      assertEquals(Optional.of(claim), table.findOne(Claim::name, claim.name()));
    }
  }
}
