package sh.crit.e2d.db.guide;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Currency;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.BulkWriter;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Encrypted;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Increment;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Page;
import sh.crit.e2d.db.Query;
import sh.crit.e2d.db.Required;
import sh.crit.e2d.db.Secret;
import sh.crit.e2d.db.Table;
import sh.crit.e2d.db.TableOptions;
import sh.crit.e2d.db.Unique;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.cache.Live;
import sh.crit.e2d.db.lock.Election;
import sh.crit.e2d.db.lock.HeldLock;
import sh.crit.e2d.db.lock.Leader;
import sh.crit.e2d.db.lock.Leadership;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.db.watch.Change;
import sh.crit.e2d.db.watch.Changes;
import sh.crit.e2d.db.watch.Watch;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Runs the examples of the guide, and checks that the guide contains them. */
@ExtendWith(SharedEtcd.class)
class GuideTest {
  private static final String GUIDE = "docs/extend/e2db.md";
  private static final String EXAMPLES =
      "bundles/libraries/e2d.db/src/test/java/sh/crit/e2d/db/guide/GuideTest.java";

  /** A program of its own, whose tests another module runs. */
  private static final String PROGRAM =
      "itests/e2d.itests.build/src/test/consumer/plain/src/test/java/com/example/UsersTest.java";

  record Limits(@Id String service, int workers, Duration timeout) {}

  record Address(String city, String street) {}

  @Table("users")
  @Index(fields = {"address.city", "name"})
  record User(
      @Id @Increment long id,
      @Unique String email,
      @Required String name,
      @Index Instant joined,
      @Index List<String> tags,
      Optional<String> phone,
      Address address) {}

  record Account(@Id String owner, long balance) {}

  record Job(@Id String name, @Index String state) {}

  @Table("patients")
  record Patient(
      @Id long id, @Encrypted @Unique String number, @Encrypted String diagnosis, String ward) {}

  record OrderId(long number) {}

  record Order(@Id OrderId id, Currency currency) {}

  static final class Before {
    @Table("accounts")
    record Account(@Id String owner, int cents) {}
  }

  static final class Now {
    @Table(value = "accounts", version = 2)
    record Account(@Id String owner, String amount) {}
  }

  @Test
  void theExamplesRun(RealEtcd etcd, E2dbConfig space) {
    E2dbConfig config = E2dbConfig.of(etcd.clientUrl).withNamespace(space.namespace());
    try (E2db db = E2db.connect(config)) {
      E2dbTable<User> users = db.table(User.class);
      insertAndFind(users);
      ask(users);
      page(users);
      transfer(db);
      bulk(users);
    }
    try (E2db db = E2db.connect(config.withNamespace(space.namespace() + "-l"))) {
      configure(db);
      E2dbTable<Job> jobs = db.table(Job.class);
      lock(db, jobs);
      lead(db);
      watch(jobs);
      remember(db, jobs);
    }
    try (E2db db = E2db.connect(config.withNamespace(space.namespace() + "-m"))) {
      db.table(Before.Account.class).insert(new Before.Account("ann", 1250));
      migrate(db);
    }
  }

  @Test
  void theExampleOfConvertersRuns(E2dbConfig config) {
    E2dbConfig converting =
        config
            .withConverter(Currency.class, Currency::getCurrencyCode, Currency::getInstance)
            .withConverter(OrderId.class, Long.class, OrderId::number, OrderId::new);
    try (E2db db = E2db.connect(converting)) {
      E2dbTable<Order> orders = db.table(Order.class);
      Order order = orders.insert(new Order(new OrderId(7), Currency.getInstance("NOK")));
      assertEquals(Optional.of(order), orders.get(new OrderId(7)));
    }
  }

  /** As in Micrometer. */
  interface Timer {
    void record(Duration amount);
  }

  /** As in Micrometer. */
  interface MeterRegistry {
    Timer timer(String name, String... tags);
  }

  @Test
  void theExampleOfMetricsRuns(E2dbConfig config) {
    List<String> seen = new ArrayList<>();
    MeterRegistry registry = (name, tags) -> time -> seen.add(name + List.of(tags));
    E2dbConfig measured =
        config.withListener(call ->
            registry
                .timer("e2db", "table", call.table(), "kind", call.kind().name())
                .record(call.duration()));
    try (E2db db = E2db.connect(measured)) {
      db.table(Job.class).count();
    }
    assertEquals(List.of("e2db[table, job, kind, QUERY]"), seen);
  }

  private static void configure(E2db db) {
    ThreadPoolExecutor pool = (ThreadPoolExecutor) Executors.newFixedThreadPool(1);
    E2dbTable<Limits> limits = db.table(Limits.class);
    Live<Limits> live = limits.live(new Limits("import", 4, Duration.ofSeconds(30)));
    live.onChange(now -> pool.setMaximumPoolSize(now.workers()));

    Duration timeout = live.get().timeout();
    assertEquals(Duration.ofSeconds(30), timeout);
    assertEquals(4, pool.getMaximumPoolSize());

    limits.upsert(new Limits("import", 8, Duration.ofSeconds(10)));

    await().until(() -> pool.getMaximumPoolSize() == 8);
    live.close();
    pool.shutdown();
  }

  private static void insertAndFind(E2dbTable<User> users) {
    User ann =
        users.insert(
            new User(
                0,
                "ann@example.org",
                "Ann",
                Instant.parse("2026-11-24T08:00:00Z"),
                List.of("admin", "staff"),
                Optional.empty(),
                new Address("Oslo", "Main Street 1")));

    assertEquals(1, ann.id());
    assertEquals(Optional.of(ann), users.get(1));
    assertEquals(Optional.of(ann), users.findOne(User::email, "ann@example.org"));
  }

  private static void ask(E2dbTable<User> users) {
    Query<User> query =
        users
            .where(
                Filter.and(
                    Filter.eq(Filter.path(User::address, Address::city), "Oslo"),
                    Filter.contains(User::tags, "staff"),
                    Filter.not(Filter.eq(User::phone, Optional.of("112")))))
            .orderBy(User::name)
            .limit(10);

    List<User> found = query.list();
    String explanation = query.explain().toString();
    assertEquals(1, found.size());
    assertEquals(
        "reads index address.city-name where address.city eq Oslo,"
            + " examines each for tags contains staff and not (phone eq Optional[112])",
        explanation);
  }

  private static void page(E2dbTable<User> users) {
    Query<User> query = users.query().orderBy(User::joined).reverse();
    Page<User> page = query.page(100);
    while (page.next().isPresent()) {
      page = query.page(100, page.next().get());
    }
    assertEquals(1, page.rows().size());
  }

  private static void transfer(E2db db) {
    E2dbTable<Account> accounts = db.table(Account.class);
    accounts.insert(new Account("ann", 100));
    accounts.insert(new Account("bob", 0));

    db.execute(tx -> {
      E2dbTable<Account> inside = tx.in(accounts);
      Account from = inside.get("ann").orElseThrow();
      Account to = inside.get("bob").orElseThrow();
      inside.update(new Account("ann", from.balance() - 30));
      inside.update(new Account("bob", to.balance() + 30));
    });

    assertEquals(70, accounts.get("ann").orElseThrow().balance());
    Account changed = accounts.update("ann", now -> new Account("ann", now.balance() + 1));
    assertEquals(71, changed.balance());
    try {
      accounts.insert(new Account("ann", 5));
    } catch (E2dbException e) {
      assertEquals(E2dbException.Reason.DUPLICATE_KEY, e.reason());
    }
  }

  @Test
  void theExamplesOfSecretsRun(E2dbConfig config, @TempDir Path dir) throws IOException {
    Path file = Files.writeString(dir.resolve("old"), "0123456789abcdef".repeat(4) + "\n");
    Path newFile = Files.writeString(dir.resolve("new"), "fedcba9876543210".repeat(4) + "\n");
    try (E2db db = E2db.connect(config)) {
      Secret secret = Secret.read(file);
      E2dbTable<Patient> patients =
          db.table(Patient.class, TableOptions.none().withSecrets(secret));
      patients.insert(new Patient(1, "N-0815", "influenza", "north"));
      assertEquals(1, patients.findOne(Patient::number, "N-0815").orElseThrow().id());

      Secret fresh = Secret.read(newFile);
      TableOptions both = TableOptions.none().withSecrets(fresh, secret);
      db.rotate(db.table(Patient.class, both));
      assertEquals(1, db.table(Patient.class, both).count());
    }
  }

  private static void bulk(E2dbTable<User> users) {
    try (BulkWriter<User> bulk = users.bulk()) {
      for (int i = 0; i < 500; i++) {
        bulk.insert(new User(0, "u" + i, "User", Instant.now(), List.of(), Optional.empty(), null));
      }
    }
    assertEquals(501, users.count());
  }

  private static void lock(E2db db, E2dbTable<Job> jobs) {
    Optional<HeldLock> free = db.locks().acquire("nightly", Duration.ofSeconds(10));
    if (free.isPresent()) {
      try (HeldLock lock = free.get()) {
        db.execute(tx -> {
          tx.holding(lock);
          tx.in(jobs).upsert(new Job("report", "done by " + lock.token()));
        });
      }
    }
    Job first = jobs.getOrInsert(new Job("cleanup", "new"));
    assertEquals("new", first.state());
    assertEquals(2, jobs.count());
  }

  private static void lead(E2db db) {
    Election election = db.locks().election("scheduler");
    Leadership mine = election.campaign("10.0.2.15:8080", Duration.ofMinutes(1)).orElseThrow();
    AtomicBoolean leading = new AtomicBoolean(true);
    mine.onLoss(cause -> leading.set(false));

    Optional<Leader> leader = election.leader();
    leader = election.observe(leader, Duration.ofMillis(100));
    assertEquals("10.0.2.15:8080", leader.orElseThrow().value());
    assertTrue(leading.get());
    mine.close();
  }

  private static void watch(E2dbTable<Job> jobs) {
    Map<String, Job> open = new HashMap<>();
    try (Watch<Job> watch = jobs.where(Filter.eq(Job::state, "new")).watch()) {
      Optional<Changes<Job>> next = watch.next(Duration.ofSeconds(30));
      while (next.isPresent()) {
        if (next.get().reset()) {
          open.clear();
        }
        for (Change<Job> change : next.get().list()) {
          if (change instanceof Change.Deleted<Job> gone) {
            open.remove(gone.row().name());
          } else {
            open.put(change.row().name(), change.row());
          }
        }
        next = watch.next(Duration.ofMillis(100));
      }
    }
    assertEquals(Set.of("cleanup"), open.keySet());
  }

  private static void remember(E2db db, E2dbTable<Job> jobs) {
    try (Cache<Job> cache = jobs.cache()) {
      Optional<Job> cleanup = cache.get("cleanup");
      List<Job> fresh = cache.list(jobs.where(Filter.eq(Job::state, "new")).limit(10));

      jobs.upsert(new Job("cleanup", "done"));
      boolean seen = cache.awaitRevision(db.revision(), Duration.ofSeconds(5));
      assertEquals(List.of(cleanup.orElseThrow()), fresh);
      assertTrue(seen);
      assertEquals("done", cache.get("cleanup").orElseThrow().state());
    }
  }

  private static void migrate(E2db db) {
    TableOptions options =
        TableOptions.none()
            .migrate(
                1,
                row -> {
                  long cents = (Long) row.remove("cents");
                  row.put("amount", cents / 100 + "." + cents % 100);
                  return row;
                });
    E2dbTable<Now.Account> accounts = db.table(Now.Account.class, options.inBackground());
    assertEquals("12.50", accounts.get("ann").orElseThrow().amount());
    assertTrue(db.awaitMigration(accounts, Duration.ofHours(1)));
  }

  private static Path root() {
    Path at = Path.of("").toAbsolutePath();
    while (!Files.exists(at.resolve(GUIDE))) {
      at = at.getParent();
    }
    return at;
  }

  private static String words(Stream<String> lines) {
    return lines
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .collect(Collectors.joining(" "))
        .replaceAll("\\s+", "");
  }

  /** The packages of e2db that these examples use. */
  private static List<String> importedPackages(Path root) throws IOException {
    return Files.readAllLines(root.resolve(EXAMPLES)).stream()
        .filter(line -> line.startsWith("import sh.crit.e2d.db.") && !line.contains(".test"))
        .map(line -> line.replaceAll("\\.[A-Z].*", ".*;"))
        .distinct()
        .sorted()
        .toList();
  }

  @Test
  void theGuideShowsTheseExamples() throws IOException {
    Path root = root();
    String source = "";
    for (String test : List.of(EXAMPLES, PROGRAM)) {
      source += words(Files.readAllLines(root.resolve(test)).stream());
    }
    List<String> block = null;
    int blocks = 0;
    for (String line : Files.readAllLines(root.resolve(GUIDE))) {
      if (line.equals("```java")) {
        block = new ArrayList<>();
      } else if (line.equals("```") && block != null) {
        String shown = words(block.stream());
        if (shown.startsWith("import")) {
          assertEquals(importedPackages(root), block);
        } else {
          assertTrue(source.contains(shown), String.join("\n", block));
        }
        blocks++;
        block = null;
      } else if (block != null) {
        block.add(line);
      }
    }
    assertTrue(blocks >= 11, "blocks: " + blocks);
  }
}
