import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.cache.Live;
import sh.crit.e2d.db.lock.HeldLock;
import sh.crit.e2d.db.watch.Changes;
import sh.crit.e2d.db.watch.Watch;

/**
 * Uses e2db through proxies while the cluster is restored. It prints "back up" and "restore", and
 * each time waits for a line that says that this is done.
 */
public final class AcrossRestore {
  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final int ROWS = 150;
  private static final Score FIFTH = new Score(5, 50);

  record Score(@Id int id, @Index int rank) {}

  record Result(@Id int id, String value) {}

  /** A client that was set up before the backup. */
  private interface Client {
    /** Makes a write that the restore takes back, and lets the client see it. */
    void beforeRestore() throws Exception;

    void afterRestore() throws Exception;
  }

  private record Read(
      String name,
      Consumer<E2dbTable<Score>> lostWrite,
      Function<E2dbTable<Score>, Object> query) {}

  private static List<Read> reads() {
    Consumer<E2dbTable<Score>> delete = table -> table.delete(5);
    Consumer<E2dbTable<Score>> insert = table -> table.insert(new Score(0, 55));
    Consumer<E2dbTable<Score>> update = table -> table.update(new Score(5, 51));
    List<Integer> ranks = IntStream.range(0, 60).mapToObj(id -> 10 * id).toList();
    return List.of(
        new Read("empty", delete, table -> table.find(Score::rank, 50)),
        new Read("small", delete, table -> table.where(Filter.lt(Score::rank, 70)).list()),
        new Read("large-delete", delete, E2dbTable::all),
        new Read("large-insert", insert, E2dbTable::all),
        new Read("large-update", update, E2dbTable::all),
        new Read("small-count", insert, table -> table.where(Filter.lt(Score::rank, 70)).count()),
        new Read("large-count-insert", insert, E2dbTable::count),
        new Read("large-count-delete", delete, E2dbTable::count),
        new Read("many-ranges", delete, table -> table.where(Filter.in(Score::rank, ranks)).list()),
        new Read(
            "many-keys",
            update,
            table -> IntStream.range(0, ROWS).mapToObj(id -> table.get(id)).toList()));
  }

  /** Takes root's password or an empty string, etcd's URL, and NAME=URL for each proxy. */
  public static void main(String[] arguments) throws Exception {
    Function<String, E2dbConfig> config =
        url -> {
          E2dbConfig plain = E2dbConfig.of(url).withFixedEndpoints().withTimeout(TIMEOUT);
          return arguments[0].isEmpty() ? plain : plain.withUser("root", arguments[0]);
        };
    E2dbConfig direct = config.apply(arguments[1]);
    List<Client> clients = new ArrayList<>();
    for (String proxy : List.of(arguments).subList(2, arguments.length)) {
      String[] parts = proxy.split("=", -1);
      E2dbConfig proxied = config.apply(parts[1]);
      for (Read read : reads()) {
        clients.add(new Writer(proxied.withNamespace(parts[0] + "-" + read.name()), direct, read));
      }
      clients.add(new Followers(proxied.withNamespace(parts[0] + "-followers")));
      clients.add(new LockHolder(proxied.withNamespace(parts[0] + "-locks")));
    }
    BufferedReader done =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    request("back up", done);
    for (Client client : clients) {
      client.beforeRestore();
    }
    request("restore", done);
    System.exit(clients.stream().filter(client -> !passes(client)).count() == 0 ? 0 : 1);
  }

  private static void request(String step, BufferedReader done) throws IOException {
    System.out.println(step);
    expect("the answer", "done", done.readLine());
  }

  private static boolean passes(Client client) {
    try {
      client.afterRestore();
      System.err.println("ok: " + client);
      return true;
    } catch (Exception | AssertionError e) {
      System.err.println("FAILED: " + client + ": " + e);
      return false;
    }
  }

  private static void expect(String what, Object expected, Object actual) {
    if (!Objects.equals(expected, actual)) {
      throw new AssertionError(
          "%s: expected %.150s, but got %.150s".formatted(what, expected, actual));
    }
  }

  private static <T> T await(CompletableFuture<T> result) throws Exception {
    return result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Each client has its own connection, so that no other call shows it the restore. */
  private abstract static class Connected implements Client {
    final E2dbConfig config;
    final E2db db;
    final E2dbTable<Score> scores;

    Connected(E2dbConfig config) {
      this.config = config;
      this.db = E2db.connect(config);
      this.scores = db.table(Score.class);
      try (var bulk = scores.bulk()) {
        IntStream.rangeClosed(1, ROWS).forEach(id -> bulk.insert(new Score(id, 10 * id)));
      }
    }

    @Override
    public String toString() {
      return config.namespace();
    }
  }

  /** A transaction reads before the restore, and commits what it has read afterwards. */
  private static final class Writer extends Connected {
    private final E2dbConfig direct;
    private final Read read;
    private final E2dbTable<Result> results = db.table(Result.class);
    private final AtomicInteger attempts = new AtomicInteger();
    private final CompletableFuture<Void> hasRead = new CompletableFuture<>();
    private final CompletableFuture<Void> restored = new CompletableFuture<>();
    private CompletableFuture<Void> committed;

    Writer(E2dbConfig config, E2dbConfig direct, Read read) {
      super(config);
      this.direct = direct.withNamespace(config.namespace());
      this.read = read;
    }

    @Override
    public void beforeRestore() throws Exception {
      // The loss of this client's own write would show in its transaction marker.
      try (E2db other = E2db.connect(direct)) {
        read.lostWrite().accept(other.table(Score.class));
      }
      committed = CompletableFuture.runAsync(this::transact, work -> new Thread(work).start());
      await(hasRead);
    }

    private void transact() {
      db.execute(
          tx -> {
            attempts.incrementAndGet();
            tx.in(results).insert(new Result(1, read.query().apply(tx.in(scores)).toString()));
            hasRead.complete(null);
            restored.join();
          });
    }

    @Override
    public void afterRestore() throws Exception {
      restored.complete(null);
      await(committed);
      String stored = results.get(1).orElseThrow().value();
      expect("the committed result", read.query().apply(scores).toString(), stored);
      expect("attempts", 2, attempts.get());
    }
  }

  /** Caches, a live row and watches follow one table. Nobody reads the watches meanwhile. */
  private static final class Followers extends Connected {
    private final List<Cache<Score>> caches = List.of(scores.cache(), scores.cache());
    private final Live<Score> live = scores.live(FIFTH);
    private final List<Watch<Score>> watches =
        List.of(scores.query().watch(), scores.query().watch());

    Followers(E2dbConfig config) {
      super(config);
    }

    @Override
    public void beforeRestore() throws Exception {
      watches.forEach(watch -> expectReset(watch.next(TIMEOUT).orElseThrow()));
      expectUpdate(new Score(5, 51));
    }

    @Override
    public void afterRestore() throws Exception {
      // Only their watches can show the restore to them, because nothing else sends a request.
      awaitLive(FIFTH);
      watches.forEach(watch -> expectReset(watch.next(TIMEOUT).orElseThrow()));
      expectCached(FIFTH);
      expectUpdate(new Score(5, 52));
    }

    private void expectReset(Changes<Score> changes) {
      expect("a reset", true, changes.reset());
      expect("the fifth row", FIFTH, changes.list().get(4).row());
    }

    private void expectUpdate(Score row) throws Exception {
      scores.update(row);
      for (Watch<Score> watch : watches) {
        Changes<Score> changes = watch.next(TIMEOUT).orElseThrow();
        expect("a reset", false, changes.reset());
        expect("the watched row", row, changes.list().get(0).row());
      }
      awaitLive(row);
      expectCached(row);
    }

    private void awaitLive(Score row) throws Exception {
      CompletableFuture<Void> seen = new CompletableFuture<>();
      live.onChange(
          now -> {
            if (now.equals(row)) {
              seen.complete(null);
            }
          });
      await(seen);
    }

    private void expectCached(Score row) {
      for (Cache<Score> cache : caches) {
        expect("the cache is current", true, cache.awaitRevision(db.revision(), TIMEOUT));
        expect("the cached row", row, cache.get(5).orElseThrow());
      }
    }
  }

  /** The restore takes a lock back. */
  private static final class LockHolder extends Connected {
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private HeldLock lock;

    LockHolder(E2dbConfig config) {
      super(config);
    }

    @Override
    public void beforeRestore() {
      lock = db.locks().acquire("job", TIMEOUT).orElseThrow();
      lock.onLoss(lost::complete);
    }

    @Override
    public void afterRestore() throws Exception {
      try {
        write(lock);
        throw new AssertionError("a write with the lost lock was committed");
      } catch (E2dbException e) {
        expect("the refusal", E2dbException.Reason.LOCK_LOST, e.reason());
      }
      await(lost);
      try (HeldLock next = db.locks().acquire("job", TIMEOUT).orElseThrow()) {
        expect("a higher token", true, next.token() > lock.token());
        write(next);
      }
    }

    private void write(HeldLock held) {
      db.execute(
          tx -> {
            tx.holding(held);
            tx.in(scores).update(new Score(5, 51));
          });
    }
  }
}
