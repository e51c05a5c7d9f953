package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.lock.Locks;
import sh.crit.e2d.db.testing.SharedEtcd;

/** A null argument causes e2db's own exception, which names the expected argument. */
@ExtendWith(SharedEtcd.class)
class NullsTest {
  record Person(@Id String email, String name) {}

  private final Map<String, Executable> calls = new LinkedHashMap<>();

  private void refusedWith(Reason reason) {
    calls.forEach((call, work) -> {
      E2dbException refusal = assertThrows(E2dbException.class, work, call);
      assertEquals(reason, refusal.reason(), () -> call + ": " + refusal);
    });
    calls.clear();
  }

  @Test
  void filters() {
    calls.put("eq", () -> Filter.eq((String) null, 1));
    calls.put("eq of a property", () -> Filter.eq((Property<Person, String>) null, "x"));
    calls.put("in", () -> Filter.in(Person::name, null));
    calls.put("not", () -> Filter.not(null));
    calls.put("and", () -> Filter.and(Filter.eq("name", "x"), null));
    calls.put("or", () -> Filter.or((Filter<Person>[]) null));
    refusedWith(Reason.BAD_QUERY);
  }

  @Test
  void tables(E2dbConfig config) {
    try (E2db db = E2db.connect(config)) {
      E2dbTable<Person> people = db.table(Person.class);
      calls.put("get", () -> people.get((Object[]) null));
      calls.put("get of a null", () -> people.get((Object) null));
      calls.put("delete", () -> people.delete((Object[]) null));
      calls.put("where", () -> people.where(null));
      calls.put("find", () -> people.find(null, "x"));
      calls.put("orderBy", () -> people.query().orderBy((String) null));
      calls.put("orderBy a property", () -> people.query().orderBy((Property<Person, ?>) null));
      calls.put("cache", () -> people.cache(null));
      calls.put("deleteAll", () -> people.bulk().deleteAll(null));
      calls.put("documents", () -> db.documents(null));
      calls.put("drop", () -> db.drop(null));
      calls.put("reindex", () -> db.reindex(null));
      calls.put("in", () -> db.execute(tx -> tx.in(null)));
      calls.put("holding", () -> db.execute(tx -> tx.holding(null)));
      calls.put("transact", () -> db.transact(null));
      calls.put("next", () -> people.query().watch().next(null));
      calls.put("awaitRevision", () -> people.cache().awaitRevision(1, null));
      calls.put("awaitMigration", () -> db.awaitMigration(people, null));
      calls.put("acquire", () -> db.locks().acquire("x", null));
      calls.put("campaign", () -> db.locks().election("x").campaign("x", null));
      calls.put("observe", () -> db.locks().election("x").observe(Optional.empty(), null));
      refusedWith(Reason.BAD_QUERY);
      calls.put("page", () -> people.query().page(10, null));
      refusedWith(Reason.BAD_CURSOR);
      calls.put("insert", () -> people.insert(null));
      calls.put("bulk insert", () -> people.bulk().insert(null));
      calls.put("update", () -> people.update(null));
      calls.put("upsert", () -> people.upsert(null));
      calls.put("getOrInsert", () -> people.getOrInsert(null));
      Locks locks = db.locks();
      calls.put("lock", () -> locks.acquire(null, Duration.ZERO));
      refusedWith(Reason.BAD_VALUE);
      calls.put("table", () -> db.table(null));
      refusedWith(Reason.BAD_MODEL);
    }
  }

  @Test
  void settings() {
    calls.put("no endpoints", () -> E2dbConfig.of((String[]) null));
    calls.put("an endpoint", () -> E2dbConfig.of((String) null));
    calls.put("namespace", () -> E2dbConfig.of("http://127.0.0.1:1").withNamespace(null));
    calls.put("timeout", () -> E2dbConfig.of("http://127.0.0.1:1").withTimeout(null));
    calls.put("codec", () -> E2dbConfig.of("http://127.0.0.1:1").withCodec(null));
    calls.put("connect", () -> E2db.connect(null));
    calls.put("secret", () -> Secret.of((String) null));
    calls.put("bytes", () -> Secret.of((byte[]) null));
    calls.put("file", () -> Secret.read(null));
    calls.put("secrets", () -> TableOptions.none().withSecrets(null));
    refusedWith(Reason.BAD_CONFIGURATION);
  }
}
