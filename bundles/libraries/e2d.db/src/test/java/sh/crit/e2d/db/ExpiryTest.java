package sh.crit.e2d.db;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Rows that are deleted when their time has passed. */
@ExtendWith(SharedEtcd.class)
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class ExpiryTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Table("sessions")
  record Session(
      @Id String token, @Unique String user, @Index List<String> roles, @Expires Instant until) {}

  @Table("sessions")
  record Former(@Id String token, @Unique String user, @Index List<String> roles, Instant until) {}

  @Table(value = "visits", version = 2)
  record Visit(@Id String id, @Expires Instant until) {}

  record Ticket(@Id int id, @Expires Instant until) {}

  @Unique(fields = {"until", "seat"})
  record Booking(@Id int id, String seat, @Expires Instant until) {}

  @Index(fields = {"until", "seat"})
  record Visitor(@Id int id, String seat, @Expires Instant until) {}

  private static Session session(int number, Instant until) {
    List<String> roles = IntStream.range(0, 1 + number % 40).mapToObj(i -> "r" + i).toList();
    return new Session("t" + number, "u" + number, roles, until);
  }

  @Test
  void rowsWhoseTimeHasPassedAreDeletedWithTheirEntries(E2dbConfig config) {
    Instant hour = Instant.now().plusSeconds(3_600);
    List<E2dbListener.Call> told = new CopyOnWriteArrayList<>();
    try (E2db db = E2db.connect(config.withListener(told::add))) {
      E2dbTable<Session> sessions = db.table(Session.class);
      try (BulkWriter<Session> bulk = sessions.bulk()) {
        IntStream.range(0, 100).forEach(i -> bulk.insert(session(i, Instant.EPOCH)));
      }
      sessions.insert(session(200, hour));
      sessions.insert(session(201, null));
      int calls = told.size();

      await().atMost(PATIENCE).until(() -> db.documents("sessions").count() == 2);

      assertEquals(calls, told.size(), "nobody made the calls that delete");
      assertEquals(List.of(session(200, hour), session(201, null)), sessions.all());
      Session again = session(7, hour);
      assertEquals(again, sessions.insert(again));
    }
  }

  /** The table has rows of a program that does not know that they expire. */
  @Test
  void rowsOfAnOlderProgramExpireToo(E2dbConfig config) {
    try (E2db db = E2db.connect(config)) {
      E2dbTable<Former> former = db.table(Former.class);
      former.insert(new Former("a", "ann", List.of(), Instant.EPOCH));
      former.insert(new Former("b", "bob", List.of(), null));

      E2dbTable<Session> sessions = db.table(Session.class);

      await().atMost(PATIENCE).until(() -> sessions.count() == 1);
      assertTrue(former.get("b").isPresent());
    }
  }

  @Test
  void aMistakeInAMigrationKeepsNoOtherRows(RealEtcd etcd, E2dbConfig config) {
    TableOptions options =
        TableOptions.none()
            .migrate(
                1,
                row -> {
                  throw new IllegalStateException("a mistake of the program");
                });
    try (E2db db = E2db.connect(config)) {
      String visits = "/e2db/" + config.namespace() + "/data/visits/";
      assertEquals(0, db.table(Visit.class, options).count());
      etcd.etcdctl("put", visits + "row/a", "{\"id\":\"a\",\"until\":\"1970-01-01T00:00:00Z\"}");
      etcd.etcdctl("put", visits + "index/until/1970-01-01T00:00:00.000000000Z+a", "a");
      E2dbTable<Session> sessions = db.table(Session.class);

      for (int round = 0; round < 2; round++) {
        sessions.insert(session(round, Instant.EPOCH));
        await().atMost(PATIENCE).until(() -> sessions.count() == 0);
      }
    }
  }

  /** Some pass by themselves, such as a full database. */
  @Test
  void rowsExpireAfterTheCauseOfAFailureIsGone(RealEtcd etcd, E2dbConfig config) {
    try (E2db db = E2db.connect(config)) {
      E2dbTable<Session> sessions = db.table(Session.class);
      String data = "/e2db/" + config.namespace() + "/data/sessions/";
      String entry = data + "index/until/1970-01-01T00:00:00.000000000Z+t0";
      etcd.etcdctl("put", data + "row/t0", "no JSON");
      etcd.etcdctl("put", entry, "t0");
      E2dbTable<Ticket> tickets = db.table(Ticket.class);
      for (int round = 0; round < 2; round++) {
        tickets.insert(new Ticket(round, Instant.EPOCH));
        await().atMost(PATIENCE).until(() -> tickets.count() == 0);
      }
      etcd.etcdctl("del", entry);
      etcd.etcdctl("del", data + "row/t0");

      sessions.insert(session(1, Instant.EPOCH));

      await().atMost(PATIENCE).until(() -> sessions.count() == 0);
    }
  }

  /** A constraint lacks rows with a null, and an index with more fields has another order. */
  @Test
  void otherRowsAreNotReadToFindThoseWhoseTimeHasPassed(E2dbConfig config) {
    try (E2db db = E2db.connect(config)) {
      for (Class<?> type : List.of(Booking.class, Visitor.class)) {
        Explanation due =
            db.table(type).where(Filter.lt("until", Instant.now())).orderBy("until").explain();
        assertEquals(List.of("until"), due.indexes());
        assertFalse(due.sorted(), due::toString);
      }
    }
  }
}
