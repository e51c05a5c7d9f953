package sh.crit.e2d.db;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.db.internal.DefaultE2db;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Clients whose clocks differ share a table with {@link Expires}. */
@ExtendWith(SharedEtcd.class)
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class SkewedClockTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration DAY = Duration.ofDays(1);

  @Table("sessions")
  record Session(@Id String name, String user, @Expires Instant until) {}

  /** Like e2db 1.1.0, this model publishes no clock. */
  @Table("sessions")
  record Plain(@Id String name, String user, Instant until) {}

  private static E2db connect(E2dbConfig config, Duration skew) {
    return DefaultE2db.connect(config, Clock.offset(Clock.systemUTC(), skew));
  }

  private static Session session(String name, Duration skew, long seconds) {
    return new Session(name, "ann", Instant.now().plus(skew).plusSeconds(seconds));
  }

  private static List<String> names(E2dbTable<Session> sessions) {
    return sessions.all().stream().map(Session::name).toList();
  }

  private static void awaitDeletion(E2dbTable<Session> sessions, String name) {
    await().atMost(PATIENCE).until(() -> sessions.get(name).isEmpty());
  }

  /** The second deletion shows that the round of the first one has ended. */
  private static void awaitWholeRound(E2db db) {
    for (int round = 0; round < 2; round++) {
      E2dbTable<Plain> plain = db.table(Plain.class);
      plain.insert(new Plain("expired", "", Instant.EPOCH));
      await().atMost(PATIENCE).until(() -> plain.get("expired").isEmpty());
    }
  }

  private static List<String> clocks(RealEtcd etcd, E2dbConfig config) {
    String prefix = "/e2db/" + config.namespace() + "/data/sessions/clock/";
    return etcd.etcdctl("get", "--prefix", "--keys-only", prefix)
        .lines()
        .filter(line -> !line.isBlank())
        .toList();
  }

  @Test
  void aClientThatIsAheadDeletesOnlyExpiredRowsEvenIfItIsAlone(E2dbConfig config) {
    try (E2db ahead = connect(config, DAY)) {
      E2dbTable<Session> sessions = ahead.table(Session.class);
      sessions.insert(session("its own", DAY, 600));
      try (E2db writer = E2db.connect(config)) {
        writer.table(Session.class).insert(session("short", Duration.ZERO, 2));
        writer.table(Session.class).insert(session("live", Duration.ZERO, 3_600));
      }
      sessions.update("live", row -> new Session("live", "bob", row.until()));
      awaitDeletion(sessions, "short");
      awaitWholeRound(ahead);
      assertEquals(List.of("its own", "live"), names(sessions));
    }
  }

  @Test
  void aClientThatIsBehindKeepsItsRowsAndDelaysNoOthers(E2dbConfig config) {
    try (E2db behind = connect(config, DAY.negated());
        E2db db = E2db.connect(config)) {
      behind.table(Session.class).insert(session("live", DAY.negated(), 600));
      E2dbTable<Session> sessions = db.table(Session.class);
      sessions.insert(session("short", Duration.ZERO, 2));
      awaitDeletion(sessions, "short");
      awaitWholeRound(db);
      assertEquals(List.of("live"), names(sessions));
    }
  }

  @Test
  void aReaderProtectsTheRowsOfAnOlderRelease(RealEtcd etcd, E2dbConfig config) {
    try (E2db db = E2db.connect(config)) {
      db.table(Plain.class).insert(new Plain("live", "ann", Instant.now().plusSeconds(3_600)));
      db.table(Plain.class).insert(new Plain("last", "", Instant.parse("9999-12-31T23:59:59Z")));
      db.table(Session.class);
      await().atMost(PATIENCE).until(() -> clocks(etcd, config).size() == 1);
    }
    try (E2db ahead = connect(config, DAY)) {
      E2dbTable<Session> sessions = ahead.table(Session.class);
      awaitWholeRound(ahead);
      assertEquals(List.of("last", "live"), names(sessions));
    }
  }

  @Test
  void clientsThatAgreeShareOneClock(RealEtcd etcd, E2dbConfig config) {
    for (int client = 1; client <= 5; client++) {
      try (E2db db = E2db.connect(config)) {
        db.table(Session.class).insert(session("s" + client, Duration.ZERO, client * 3_600L));
      }
    }
    try (E2db db = E2db.connect(config)) {
      E2dbTable<Session> sessions = db.table(Session.class);
      await().atMost(PATIENCE).until(() -> clocks(etcd, config).size() == 1);
      sessions.drop();
      assertEquals(List.of(), clocks(etcd, config));
    }
  }

  /** A restart of etcd gives each lease its whole time again. */
  @Test
  void aClockThatARestartHasSetBackIsReplaced(@TempDir Path dir) {
    try (RealEtcd etcd = SharedEtcd.alone(dir);
        E2db db = E2db.connect(E2dbConfig.of(etcd.clientUrl))) {
      E2dbConfig config = E2dbConfig.of(etcd.clientUrl);
      E2dbTable<Session> sessions = db.table(Session.class);
      sessions.insert(session("live", Duration.ZERO, 3_600));
      sessions.insert(session("short", Duration.ZERO, 4));
      awaitDeletion(sessions, "short");
      List<String> before = clocks(etcd, config);
      etcd.kill();
      etcd.foundAlone().awaitServing();
      await()
          .atMost(PATIENCE)
          .until(() -> clocks(etcd, config).stream().noneMatch(before::contains));
      assertEquals(1, clocks(etcd, config).size());
      assertTrue(sessions.get("live").isPresent());
    }
  }
}
