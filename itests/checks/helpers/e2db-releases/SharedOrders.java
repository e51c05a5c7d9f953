import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Encrypted;
import sh.crit.e2d.db.Expires;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Increment;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Page;
import sh.crit.e2d.db.Query;
import sh.crit.e2d.db.Secret;
import sh.crit.e2d.db.TableOptions;
import sh.crit.e2d.db.Unique;

/**
 * Each run adds rows, checks the rows of all runs, and continues the page tokens of earlier runs.
 */
public final class SharedOrders {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int ROWS = 12;
  private static final boolean OLD = "old".equals(System.getProperty("release"));

  record Order(
      @Id @Increment long id, @Encrypted @Unique String card, @Index String city, long price) {}

  record Session(@Id long id, @Expires Instant until) {}

  /** A page token, and the IDs of the rows that must follow it. */
  record Bookmark(
      @Id @Increment long id, boolean old, String query, String token, List<Long> rest) {}

  /** Takes etcd's URL, a namespace and the file with the secret. */
  public static void main(String[] arguments) throws Exception {
    try (E2db db = E2db.connect(E2dbConfig.of(arguments[0]).withNamespace(arguments[1]))) {
      Secret secret = Secret.read(Path.of(arguments[2]));
      E2dbTable<Order> orders = db.table(Order.class, TableOptions.none().withSecrets(secret));
      long before = orders.count();
      write(db, orders, range(before + 1, before + ROWS));
      read(orders, range(1, before + ROWS));
      expect("repaired index entries", 0L, db.reindex(orders));
      page(orders, db.table(Bookmark.class));
      expire(db, db.table(Session.class), before / ROWS);
    }
  }

  private static List<Order> range(long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(id -> new Order(id, "card " + id, "city " + id % 3, id * 7 % 5))
        .toList();
  }

  private static void write(E2db db, E2dbTable<Order> orders, List<Order> rows) {
    try (var watch = orders.query().watch(db.revision());
        var lock = db.locks().acquire("writer", TIMEOUT).orElseThrow()) {
      db.execute(
          tx -> {
            tx.holding(lock);
            rows.forEach(
                row -> tx.in(orders).insert(new Order(0, row.card(), row.city(), row.price())));
          });
      expect("watched changes", rows.size(), watch.next(TIMEOUT).orElseThrow().list().size());
    }
  }

  private static void read(E2dbTable<Order> orders, List<Order> all) {
    expect("all rows", all, orders.all());
    try (var cache = orders.cache()) {
      for (Order row : all) {
        expect("unique index", List.of(row), orders.find(Order::card, row.card()));
        expect("cache", row, cache.get(row.id()).orElseThrow());
      }
    }
  }

  /** Each run adds a session that stays, and one that must be deleted. */
  private static void expire(E2db db, E2dbTable<Session> sessions, long earlierRuns) {
    sessions.insert(new Session(earlierRuns, Instant.now().plusSeconds(3_600)));
    Session brief = sessions.insert(new Session(-1, Instant.now().plusSeconds(1)));
    try (var watch = sessions.where(Filter.eq(Session::id, brief.id())).watch()) {
      while (sessions.get(brief.id()).isPresent()) {
        watch.next(TIMEOUT).orElseThrow();
      }
    }
    expect("sessions", earlierRuns + 1, sessions.count());
    expect("repaired index entries", 0L, db.reindex(sessions));
  }

  private static void page(E2dbTable<Order> orders, E2dbTable<Bookmark> bookmarks) {
    Map<String, Query<Order>> queries =
        Map.of(
            "by key", orders.query(),
            "by index", orders.where(Filter.eq(Order::city, "city 1")),
            "backwards", orders.query().orderBy(Order::city).reverse(),
            "without an index", orders.where(Filter.gt(Order::price, 0L)),
            "sorted in memory", orders.query().orderBy(Order::price));
    List<Bookmark> earlier = bookmarks.all();
    long continued =
        earlier.stream().filter(mark -> follow(queries.get(mark.query()), mark)).count();
    System.out.printf("continued %d of %d page tokens%n", continued, earlier.size());
    queries.forEach(
        (name, query) -> {
          List<Long> all = ids(query.list());
          Page<Order> first = query.page(2);
          bookmarks.insert(
              new Bookmark(0, OLD, name, first.next().orElseThrow(), all.subList(2, all.size())));
        });
  }

  /** A release may refuse the tokens of another one. */
  private static boolean follow(Query<Order> query, Bookmark mark) {
    try {
      expect(mark.query(), mark.rest(), ids(query.page(100, mark.token()).rows()));
      return true;
    } catch (E2dbException e) {
      boolean mayRefuse = OLD != mark.old();
      if (!mayRefuse || e.reason() != E2dbException.Reason.BAD_CURSOR) {
        throw e;
      }
      return false;
    }
  }

  private static List<Long> ids(List<Order> rows) {
    return rows.stream().map(Order::id).toList();
  }

  private static void expect(String what, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError(what + ": expected " + expected + ", but got " + actual);
    }
  }
}
