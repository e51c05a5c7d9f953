package sh.crit.e2d.db.rolling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Encrypted;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Query;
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

  private E2db db;
  private E2dbTable<First> older;

  @BeforeEach
  void open(E2dbConfig config) {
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
    E2dbTable<UniqueCode> unique = db.table(UniqueCode.class, TableOptions.none().inBackground());
    assertThrows(E2dbException.class, () -> db.awaitMigration(unique, Duration.ofSeconds(30)));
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
  void tokensThatDependOnAnIndexHaveAFormThat100Refuses() {
    Query<First> red = older.where(Filter.eq(First::team, "red"));
    assertEquals(1, form(red));
    E2dbTable<ByTeam> newer = db.table(ByTeam.class);
    assertEquals(2, form(red));
    assertEquals(2, form(newer.query().orderBy("team")));
    assertEquals(1, form(newer.query()));
  }

  private static int form(Query<?> query) {
    return Base64.getUrlDecoder().decode(query.page(1).next().orElseThrow())[0];
  }
}
