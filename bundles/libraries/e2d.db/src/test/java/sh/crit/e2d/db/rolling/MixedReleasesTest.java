package sh.crit.e2d.db.rolling;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.db.BulkWriter;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Encrypted;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Secret;
import sh.crit.e2d.db.Table;
import sh.crit.e2d.db.TableOptions;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.rolling.ModelRelease.ByTeam;
import sh.crit.e2d.db.rolling.ModelRelease.First;
import sh.crit.e2d.db.rolling.ModelRelease.UniqueCode;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Releases with different indexes use one table. */
@ExtendWith(SharedEtcd.class)
class MixedReleasesTest {
  @Table("secrets")
  @Encrypted
  record Sealed(@Id int id, String team) {}

  @Table("secrets")
  @Encrypted
  record SealedByTeam(@Id int id, @Index String team) {}

  private E2dbConfig config;
  private E2db db;
  private E2dbTable<First> older;

  @BeforeEach
  void open(E2dbConfig given) {
    config = given;
    db = E2db.connect(config);
    older = db.table(First.class);
    older.insert(new First(1, "red", "same"));
    older.insert(new First(2, "red", "same"));
  }

  @AfterEach
  void close() {
    db.close();
  }

  @Test
  void aDuplicateOnlyStopsTheReleaseThatForbidsIt() {
    failedConstraint();
    for (String team : List.of("blue", "red")) {
      older.update(new First(1, team, "same"));
      older.update(new First(2, team, "same"));
    }
    db.reindex(db.table(First.class));
    assertEquals(2, db.table(ByTeam.class).find(ByTeam::team, "red").size());
    assertEquals(List.of("code"), db.tables().get(0).building());
    assertEquals(
        Reason.NOT_UNIQUE,
        assertThrows(E2dbException.class, () -> db.table(UniqueCode.class)).reason());
    older.delete(1);
    assertEquals(0, db.reindex(db.table(UniqueCode.class)));
    assertEquals(List.of(), db.tables().get(0).building());
  }

  private E2dbTable<UniqueCode> failedConstraint() {
    E2dbTable<UniqueCode> unique = db.table(UniqueCode.class, TableOptions.none().inBackground());
    assertNotUnique(() -> db.awaitMigration(unique, Duration.ofSeconds(30)));
    return unique;
  }

  private static void assertNotUnique(Executable call) {
    assertEquals(Reason.NOT_UNIQUE, assertThrows(E2dbException.class, call).reason());
  }

  @Test
  void anOlderReleaseAddsDuplicatesUntilTheConstraintIsComplete() {
    E2dbTable<UniqueCode> unique = failedConstraint();
    unique.insert(new UniqueCode(3, "red", "other", 0));
    older.insert(new First(4, "red", "other"));
    older.delete(3);
    older.delete(2);
    db.reindex(older);

    assertNotUnique(() -> unique.insert(new UniqueCode(5, "red", "other", 0)));
    assertEquals(List.of("code"), db.tables().get(0).building());

    assertEquals(0, db.reindex(db.table(UniqueCode.class)));
    assertEquals(1, unique.where(Filter.eq("code", "other")).count());
    assertNotUnique(() -> older.insert(new First(5, "red", "other")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDuplicateBehindARunningBuildKeepsTheConstraintIncomplete(boolean failedBefore) {
    try (BulkWriter<First> bulk = older.bulk()) {
      IntStream.range(3, 3000).forEach(id -> bulk.insert(new First(id, "red", "c" + id)));
    }
    if (failedBefore) {
      failedConstraint();
      older.insert(new First(0, "red", "same"));
      older.delete(0);
    }
    older.delete(2);
    E2dbTable<UniqueCode> unique = db.table(UniqueCode.class, TableOptions.none().inBackground());
    long opened = db.revision();
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> db.revision() > opened + 6);
    try {
      older.update(new First(20, "red", "same"));
    } catch (E2dbException e) {
      assertEquals(List.of(), db.tables().get(0).building(), e::toString);
      abort("the build was faster");
    }

    assertNotUnique(() -> db.awaitMigration(unique, Duration.ofSeconds(60)));
    assertEquals(2, unique.where(Filter.eq("code", "same")).count());
  }

  @Test
  void steadyDuplicatesStopNeitherReadsNorWritesNorAnotherIndex() {
    E2dbTable<UniqueCode> unique = failedConstraint();
    AtomicBoolean done = new AtomicBoolean();
    try (E2db other = E2db.connect(config)) {
      E2dbTable<First> table = other.table(First.class);
      CompletableFuture<Void> duplicates =
          CompletableFuture.runAsync(
              () -> {
                for (int id = 1000; !done.get(); id++) {
                  table.insert(new First(id, "blue", "same"));
                }
              },
              Thread.ofPlatform().daemon()::start);
      try {
        for (int id = 10; id < 50; id++) {
          unique.insert(new UniqueCode(id, "red", "c" + id, 0));
          assertTrue(older.get(id).isPresent());
        }
        assertEquals(42, db.table(ByTeam.class).find(ByTeam::team, "red").size());
      } finally {
        done.set(true);
        duplicates.join();
      }
    }
    assertTrue(older.get(1000).isPresent());
    assertEquals(List.of("code"), db.tables().get(0).building());
  }

  @Test
  void anOlderReleaseMaintainsAnEncryptedIndex() {
    Secret first = Secret.of("the first secret, which is long enough");
    Secret second = Secret.of("the second secret, which is long enough");
    E2dbTable<SealedByTeam> newer =
        db.table(SealedByTeam.class, TableOptions.none().withSecrets(first, second));
    E2dbTable<Sealed> sealed =
        db.table(Sealed.class, TableOptions.none().withSecrets(second, first));
    sealed.insert(new Sealed(1, "red"));
    assertTrue(db.rotate(sealed));
    sealed.insert(new Sealed(2, "red"));
    String token = newer.where(Filter.eq("team", "red")).page(1).next().orElseThrow();
    assertEquals(
        List.of(new Sealed(2, "red")),
        sealed.where(Filter.eq("team", "red")).page(1, token).rows());
    assertEquals(0, db.reindex(newer));
  }

  @Test
  void aCacheFindsDuplicatesOfANewConstraint() {
    E2dbTable<UniqueCode> unique = db.table(UniqueCode.class, TableOptions.none().inBackground());
    try (Cache<UniqueCode> cache = unique.cache()) {
      assertEquals(2, cache.count(unique.where(Filter.eq(UniqueCode::code, "same"))));
    }
  }

  @Test
  void aTokenOf100AndATruncatedTokenAreRefused() {
    String token = older.query().page(1).next().orElseThrow();
    byte[] old = Base64.getUrlDecoder().decode(token);
    old[0] = 1;
    for (String bad :
        List.of(Base64.getUrlEncoder().encodeToString(old), token.substring(0, 40), "")) {
      assertEquals(
          Reason.BAD_CURSOR,
          assertThrows(E2dbException.class, () -> older.query().page(1, bad)).reason());
    }
  }
}
