package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.lock.HeldLock;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/**
 * The promises of the predecessor in Go, one test for each. {@link MutualTlsTest} tests the one
 * about certificates.
 */
@ExtendWith(SharedEtcd.class)
class PromisesTest {
  record Address(String city, int zip) {}

  @Table("users")
  record User(
      @Id @Increment long id,
      @Unique String email,
      @Index String city,
      @Required String name,
      int age,
      Optional<String> nick,
      Address address) {}

  private E2db db;
  private E2dbTable<User> users;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
    users = db.table(User.class);
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static User user(String name, String city, int age) {
    String email = name.toLowerCase(java.util.Locale.ROOT) + "@example.org";
    Optional<String> nick = age > 40 ? Optional.of(name + "y") : Optional.empty();
    return new User(0, email, city, name, age, nick, new Address(city, age * 100));
  }

  private void three() {
    users.insert(user("Ann", "Oslo", 31));
    users.insert(user("Bob", "Rome", 25));
    users.insert(user("Cid", "Oslo", 47));
  }

  private static List<String> names(List<User> found) {
    return found.stream().map(User::name).toList();
  }

  private static E2dbException refused(
      Reason reason, org.junit.jupiter.api.function.Executable work) {
    E2dbException refusal = assertThrows(E2dbException.class, work);
    assertEquals(reason, refusal.reason(), refusal::toString);
    return refusal;
  }

  @Test
  void insertSetsTheGeneratedKey() {
    assertEquals(1, users.insert(user("Ann", "Oslo", 31)).id());
    assertEquals(2, users.insert(user("Bob", "Oslo", 31)).id());
    assertEquals(9, users.insert(new User(9, "x@x", "Oslo", "Xi", 1, Optional.empty(), null)).id());
    assertEquals(10, users.insert(user("Cid", "Oslo", 31)).id());
  }

  @Test
  void aRowIsFoundByItsKeyUnchanged() {
    User ann = users.insert(user("Ann", "Oslo", 31));
    assertEquals(Optional.of(ann), users.get(1));
    assertEquals(Optional.empty(), users.get(2));
    User bare = users.insert(new User(0, null, null, "Bare", 0, Optional.empty(), null));
    assertEquals(Optional.of(bare), users.get(bare.id()));
  }

  @Test
  void aRowIsFoundByAUniqueField() {
    three();
    assertEquals("Bob", users.findOne(User::email, "bob@example.org").orElseThrow().name());
    assertEquals(Optional.empty(), users.findOne(User::email, "dan@example.org"));
    assertEquals(List.of("email"), users.where(Filter.eq(User::email, "x")).explain().indexes());
  }

  @Test
  void manyRowsAreFoundByAnIndex() {
    three();
    assertEquals(List.of("Ann", "Cid"), names(users.find(User::city, "Oslo")));
    assertEquals(List.of("city"), users.where(Filter.eq(User::city, "Oslo")).explain().indexes());
  }

  @Test
  void rowsAreFoundByAFieldWithoutAnIndex() {
    three();
    assertEquals(List.of("Bob"), names(users.find(User::age, 25)));
    assertTrue(users.where(Filter.eq(User::age, 25)).explain().everyRow());
    assertEquals(List.of("Cid"), names(users.find(User::nick, Optional.of("Cidy"))));
    assertEquals(List.of("Ann", "Bob"), names(users.find(User::nick, Optional.empty())));
  }

  @Test
  void allRowsAreListedAndCounted() {
    assertEquals(0, users.count());
    three();
    assertEquals(List.of("Ann", "Bob", "Cid"), names(users.all()));
    assertEquals(3, users.count());
    assertEquals(2, users.where(Filter.eq(User::city, "Oslo")).count());
    assertEquals(2, users.where(Filter.gt(User::age, 30)).count());
    assertFalse(users.where(Filter.gt(User::age, 90)).exists());
  }

  @Test
  void aRequiredFieldIsNeverNull() {
    E2dbException refusal =
        refused(
            Reason.BAD_VALUE,
            () -> users.insert(new User(0, "a", "b", null, 1, Optional.empty(), null)));
    assertTrue(refusal.getMessage().startsWith("User.name"), refusal::getMessage);
    assertEquals(0, users.count());
  }

  @Test
  void aUniqueValueIsTakenOnce() {
    three();
    E2dbException refusal = refused(Reason.NOT_UNIQUE, () -> users.insert(user("Ann", "Rome", 1)));
    assertTrue(refusal.getMessage().startsWith("User.email"), refusal::getMessage);
    User bob = users.get(2).orElseThrow();
    User like = new User(2, "ann@example.org", bob.city(), bob.name(), 1, Optional.empty(), null);
    refused(Reason.NOT_UNIQUE, () -> users.update(like));
    assertEquals(bob, users.get(2).orElseThrow());
  }

  @Test
  void aRowIsUpdatedWithItsIndexes() {
    three();
    User moved = new User(1, "ann@example.org", "Rome", "Ann", 32, Optional.empty(), null);
    assertEquals(moved, users.update(moved));
    assertEquals(Optional.of(moved), users.get(1));
    assertEquals(List.of("Cid"), names(users.find(User::city, "Oslo")));
    assertEquals(List.of("Ann", "Bob"), names(users.find(User::city, "Rome")));
    refused(
        Reason.NOT_FOUND, () -> users.update(new User(7, "", "", "N", 1, Optional.empty(), null)));
    users.upsert(new User(7, "n@n", "Bonn", "New", 1, Optional.empty(), null));
    users.upsert(new User(7, "m@m", "Bonn", "Newer", 1, Optional.empty(), null));
    assertEquals(List.of("Newer"), names(users.find(User::city, "Bonn")));
    assertEquals(Optional.empty(), users.findOne(User::email, "n@n"));
  }

  @Test
  void nestedFieldsAreQueried() {
    three();
    assertEquals(
        List.of("Bob"),
        names(users.where(Filter.eq(Filter.path(User::address, Address::city), "Rome")).list()));
    assertEquals(List.of("Cid"), names(users.where(Filter.ge("address.zip", 4000)).list()));
  }

  @Test
  void rowsAreSortedEitherWay() {
    three();
    assertEquals(List.of("Bob", "Ann", "Cid"), names(users.query().orderBy(User::age).list()));
    assertEquals(
        List.of("Cid", "Ann", "Bob"), names(users.query().orderBy(User::age).reverse().list()));
    assertEquals(
        List.of("Bob", "Cid", "Ann"), names(users.query().orderBy(User::city).reverse().list()));
    assertFalse(users.query().orderBy(User::city).reverse().explain().sorted());
  }

  @Test
  void filtersAreJoinedByAndOrAndNot() {
    three();
    Filter<User> oslo = Filter.eq(User::city, "Oslo");
    Filter<User> young = Filter.lt(User::age, 31);
    assertEquals(List.of(), names(users.where(Filter.and(oslo, young)).list()));
    assertEquals(3, users.where(Filter.or(oslo, young)).count());
    assertEquals(List.of("Bob"), names(users.where(Filter.not(oslo)).list()));
    assertEquals(List.of("Ann"), names(users.where(oslo).where(Filter.ne(User::age, 47)).list()));
    assertEquals(
        List.of("Ann", "Bob"), names(users.where(Filter.in(User::age, List.of(31, 25))).list()));
  }

  @Test
  void limitAndSkipAreApplied() {
    three();
    assertEquals(List.of("Bob"), names(users.query().skip(1).limit(1).list()));
    assertEquals(List.of("Cid"), names(users.query().skip(2).limit(5).list()));
    assertEquals(List.of(), names(users.query().limit(0).list()));
    assertEquals(2, users.query().skip(1).count());
    assertEquals(List.of("Cid"), names(users.where(Filter.eq(User::city, "Oslo")).skip(1).list()));
  }

  @Test
  void oneRowOrManyAreDeleted() {
    three();
    assertTrue(users.delete(2));
    assertFalse(users.delete(2));
    assertEquals(Optional.empty(), users.findOne(User::email, "bob@example.org"));
    assertEquals(2, users.deleteBy(User::city, "Oslo"));
    assertEquals(0, users.count());
    three();
    assertEquals(1, users.where(Filter.gt(User::age, 40)).delete());
    assertEquals(2, users.count());
  }

  @Test
  void aTableIsDropped(RealEtcd etcd, E2dbConfig other) {
    three();
    assertEquals(List.of("users"), db.tables().stream().map(TableInfo::name).toList());
    assertTrue(db.drop("users"));
    assertFalse(db.drop("users"));
    assertEquals(List.of(), db.tables());
    refused(Reason.SCHEMA_DIFFERS, () -> users.insert(user("Dan", "Oslo", 3)));
    users = db.table(User.class);
    assertEquals(1, users.insert(user("Ann", "Oslo", 31)).id());
  }

  @Test
  void aTransactionInsertsAllOrNothing() {
    three();
    refused(
        Reason.NOT_UNIQUE,
        () ->
            db.execute(tx -> {
              tx.in(users).insert(user("Dan", "Bonn", 1));
              tx.in(users).insert(user("Ann", "Bonn", 1));
            }));
    assertEquals(3, users.count());
    assertThrows(
        java.io.IOException.class,
        () ->
            db.execute(tx -> {
              tx.in(users).insert(user("Dan", "Bonn", 1));
              throw new java.io.IOException("no");
            }));
    assertEquals(3, users.count());
    db.execute(tx -> {
      tx.in(users).insert(user("Dan", "Bonn", 1));
      tx.in(users).insert(user("Eve", "Bonn", 1));
    });
    assertEquals(List.of("Dan", "Eve"), names(users.find(User::city, "Bonn")));
  }

  @Test
  void aTransactionDeletesAndSeesItsOwnChanges() {
    three();
    db.execute(tx -> {
      E2dbTable<User> inside = tx.in(users);
      inside.delete(1);
      inside.insert(user("Ann", "Rome", 5));
      assertEquals(List.of("Bob", "Ann"), names(inside.find(User::city, "Rome")));
      assertEquals(List.of("Cid"), names(inside.find(User::city, "Oslo")));
      assertEquals(3, inside.count());
      assertEquals(2, inside.deleteBy(User::city, "Rome"));
      assertEquals(1, inside.count());
    });
    assertEquals(List.of("Cid"), names(users.all()));
    users.insert(user("Ann", "Rome", 5));
  }

  private static <R> List<R> race(IntFunction<R> runner) throws Exception {
    ExecutorService racers = Executors.newFixedThreadPool(8);
    CountDownLatch start = new CountDownLatch(1);
    try {
      List<Future<R>> races =
          IntStream.range(0, 8)
              .mapToObj(i ->
                  racers.submit(() -> {
                    start.await();
                    return runner.apply(i);
                  }))
              .toList();
      start.countDown();
      List<R> results = new ArrayList<>();
      for (Future<R> one : races) {
        results.add(one.get());
      }
      return results;
    } finally {
      racers.shutdownNow();
    }
  }

  @Encrypted
  @Table("vault")
  record Item(@Id long id, @Index String name) {}

  @Test
  void aTableIsEncryptedByASecret(RealEtcd etcd) {
    TableOptions options =
        TableOptions.none().withSecrets(Secret.of("nobody guesses a secret of this length"));
    E2dbTable<Item> vault = db.table(Item.class, options);
    vault.insert(new Item(1, "crown jewels"));
    assertEquals(List.of(new Item(1, "crown jewels")), vault.find(Item::name, "crown jewels"));
    assertFalse(etcd.etcdctl("get", "--prefix", "").contains("jewels"));
    refused(Reason.WRONG_SECRET, () -> db.table(Item.class));
  }

  @Test
  void onlyOneOfSeveralInsertsSucceeds() throws Exception {
    List<Boolean> won =
        race(i -> {
          try {
            users.insert(user("Ann", "City" + i, i));
            return true;
          } catch (E2dbException e) {
            assertEquals(Reason.NOT_UNIQUE, e.reason());
            return false;
          }
        });
    assertEquals(1, won.stream().filter(winner -> winner).count());
    assertEquals(1, users.count());
  }

  record Setting(@Id String name, int value) {}

  @Test
  void concurrentGetOrInsertReturnsTheSameRow() throws Exception {
    E2dbTable<Setting> settings = db.table(Setting.class);
    List<Setting> got = race(i -> settings.getOrInsert(new Setting("secret", i)));
    assertEquals(Collections.nCopies(8, settings.get("secret").orElseThrow()), got);
  }

  @Test
  void waitingForALockTimesOut() {
    Duration shortly = Duration.ofMillis(20);
    try (HeldLock lock = db.locks().acquire("users", shortly).orElseThrow()) {
      assertEquals(Optional.empty(), db.locks().acquire("users", shortly));
      // One lock for many operations.
      db.execute(tx -> {
        tx.holding(lock);
        tx.in(users).insert(user("Ann", "Oslo", 31));
        tx.in(users).insert(user("Bob", "Oslo", 31));
      });
    }
    assertEquals(2, users.count());
    db.locks().acquire("users", shortly).orElseThrow().close();
  }

  @Test
  void rowsAreLegibleWithEtcdctl(RealEtcd etcd, E2dbConfig config) {
    try (E2db other = E2db.connect(config)) {
      other.table(User.class).insert(user("Ann", "Oslo", 31));
    }
    String prefix = "/e2db/" + config.namespace() + "/data/users/";
    String row =
        "{\"id\":1,\"email\":\"ann@example.org\",\"city\":\"Oslo\",\"name\":\"Ann\",\"age\":31,"
            + "\"address\":{\"city\":\"Oslo\",\"zip\":3100}}";
    assertEquals(
        String.join(
            "\n",
            prefix + "index/city/Oslo+a1",
            row,
            prefix + "row/a1",
            row,
            prefix + "sequence",
            "1",
            prefix + "unique/email/ann@example.org+",
            row,
            ""),
        etcd.etcdctl("get", "--prefix", prefix));
  }
}
