package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** One secret replaces another while the table is in use. */
@ExtendWith(SharedEtcd.class)
class RotationTest {
  private static final Secret OLD = Secret.of("the old secret, which somebody has seen by now");
  private static final Secret NEW = Secret.of("the new secret, which nobody knows at the moment");
  private static final int ROWS = 60;

  @Table("claims")
  record Claim(
      @Id int id, @Encrypted @Unique String code, @Encrypted @Index String owner, int state) {}

  @Encrypted
  @Table("vault")
  record Item(@Id int id, @Unique String name) {}

  private RealEtcd etcd;
  private String root;
  private E2db db;

  @BeforeEach
  void open(RealEtcd shared, E2dbConfig config) {
    etcd = shared;
    root = "/e2db/" + config.namespace() + "/";
    db = E2db.connect(config);
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static TableOptions with(Secret first, Secret... others) {
    return TableOptions.none().withSecrets(first, others);
  }

  private static Claim claim(int id, int state) {
    return new Claim(id, "code-" + id, "owner-" + id % 3, state);
  }

  private void fill() {
    E2dbTable<Claim> claims = db.table(Claim.class, with(OLD));
    try (BulkWriter<Claim> bulk = claims.bulk()) {
      for (int i = 0; i < ROWS; i++) {
        bulk.insert(claim(i, 0));
      }
    }
  }

  private void assertNothingUses(Secret secret) {
    assertFalse(etcd.etcdctl("get", "--prefix", root).contains(secret.id()), "the old secret");
  }

  @Test
  void secretsAreRotatedWhileTheTableIsInUse() throws Exception {
    fill();
    E2dbTable<Claim> used = db.table(Claim.class, with(OLD, NEW));
    AtomicBoolean over = new AtomicBoolean();
    CountDownLatch busy = new CountDownLatch(2);
    ExecutorService users = Executors.newFixedThreadPool(2);
    try {
      Future<Integer> writer = users.submit(() -> use(over, busy, () -> write(used)));
      Future<Integer> reader = users.submit(() -> use(over, busy, () -> read(used)));
      busy.await();
      assertTrue(db.rotate(db.table(Claim.class, with(NEW, OLD))));
      over.set(true);
      int rounds = writer.get();
      assertTrue(reader.get() > 0);
      assertEquals(rounds, used.get(7).orElseThrow().state());
    } finally {
      over.set(true);
      users.shutdownNow();
    }
    assertNothingUses(OLD);
    E2dbTable<Claim> after = db.table(Claim.class, with(NEW));
    assertFalse(db.rotate(after));
    assertEquals(ROWS, after.all().size());
    assertEquals(ROWS / 3, after.find(Claim::owner, "owner-1").size());
    assertEquals(0, db.reindex(after));
  }

  private static int use(AtomicBoolean over, CountDownLatch busy, Callable<?> work)
      throws Exception {
    int rounds = 0;
    while (!over.get()) {
      work.call();
      rounds++;
      busy.countDown();
    }
    return rounds;
  }

  /** Writes work and unique values stay unique, whichever secret the entries use. */
  private static Void write(E2dbTable<Claim> claims) {
    claims.update(claim(7, claims.get(7).orElseThrow().state() + 1));
    E2dbException refusal =
        assertThrows(
            E2dbException.class, () -> claims.insert(new Claim(ROWS, "code-" + 50, "x", 0)));
    assertEquals(Reason.NOT_UNIQUE, refusal.reason(), refusal::toString);
    return null;
  }

  private static Void read(E2dbTable<Claim> claims) {
    assertEquals(50, claims.findOne(Claim::code, "code-50").orElseThrow().id());
    assertEquals(ROWS / 3, claims.find(Claim::owner, "owner-1").size());
    return null;
  }

  @Test
  void anInterruptedRotationIsContinuedWhenTheTableIsOpened() {
    db.table(Item.class, with(OLD)).insert(new Item(1, "crown"));
    db.table(Item.class, with(OLD)).insert(new Item(2, "sceptre"));
    String key = root + "table/vault";
    String begun =
        etcd.etcdctl("get", "--print-value-only", key)
            .strip()
            .replace(
                "\"secrets\":[\"" + OLD.id() + "\"]",
                "\"migrating\":\"\",\"secrets\":[\"" + OLD.id() + "\",\"" + NEW.id() + "\"]");
    etcd.etcdctl("put", key, begun);
    E2dbException refusal =
        assertThrows(E2dbException.class, () -> db.table(Item.class, with(OLD)));
    assertEquals(Reason.WRONG_SECRET, refusal.reason());
    E2dbTable<Item> vault = db.table(Item.class, with(OLD, NEW));
    assertNothingUses(OLD);
    assertEquals(2, vault.findOne(Item::name, "sceptre").orElseThrow().id());
    assertEquals(List.of("crown", "sceptre"), vault.all().stream().map(Item::name).toList());
  }

  @Test
  void theNextPageFollowsAlsoAfterARotation() {
    fill();
    E2dbTable<Claim> claims = db.table(Claim.class, with(OLD, NEW));
    List<Query<Claim>> queries =
        List.of(claims.query().reverse(), claims.where(Filter.eq(Claim::owner, "owner-1")));
    List<List<Claim>> all = queries.stream().map(Query::list).toList();
    List<Page<Claim>> first = queries.stream().map(query -> query.page(5)).toList();

    db.rotate(db.table(Claim.class, with(NEW, OLD)));

    claims.update(claim(1, 1));
    for (int i = 0; i < queries.size(); i++) {
      Page<Claim> second = queries.get(i).page(ROWS, first.get(i).next().orElseThrow());
      assertEquals(all.get(i).subList(5, all.get(i).size()), second.rows());
    }
  }

  @Test
  void aProgramWithoutTheNewSecretIsRefused() {
    fill();
    E2dbTable<Claim> left = db.table(Claim.class, with(OLD));
    db.rotate(db.table(Claim.class, with(NEW, OLD)));
    for (Executable use :
        List.<Executable>of(() -> left.get(1), () -> left.update(claim(1, 1)), left::all)) {
      E2dbException refusal = assertThrows(E2dbException.class, use);
      assertEquals(Reason.WRONG_SECRET, refusal.reason(), refusal::toString);
      assertTrue(refusal.getMessage().contains(NEW.id()), refusal::getMessage);
    }
  }
}
