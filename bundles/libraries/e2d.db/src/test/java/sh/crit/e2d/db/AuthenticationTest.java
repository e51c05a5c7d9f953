package sh.crit.e2d.db;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.cache.Live;
import sh.crit.e2d.db.lock.HeldLock;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.db.watch.Change.Inserted;
import sh.crit.e2d.db.watch.Watch;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Clusters with etcd's users and roles. */
@Tag("long")
class AuthenticationTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  record Row(@Id int id, String text) {}

  @Test
  void logsInAgainWhenEtcdHasForgottenTheToken(@TempDir Path dir) throws Exception {
    try (RealEtcd etcd = new RealEtcd("a", dir, "http").foundAlone().awaitServing()) {
      etcd.etcdctl("user", "add", "root:secret");
      etcd.etcdctl("auth", "enable");
      E2dbConfig config = E2dbConfig.of(etcd.clientUrl);
      try (E2db db = E2db.connect(config.withUser("root", "secret"))) {
        E2dbTable<Row> rows = db.table(Row.class);
        rows.insert(new Row(1, "before"));

        restart(etcd);
        try (Watch<Row> watch = rows.query().watch()) {
          assertEquals(
              List.of(new Inserted<>(new Row(1, "before"))), watch.next(LONG).orElseThrow().list());
          restart(etcd);
          rows.insert(new Row(2, "after"));
          assertEquals(
              List.of(new Inserted<>(new Row(2, "after"))), watch.next(LONG).orElseThrow().list());
        }
      }
      try (E2db db = E2db.connect(config)) {
        assertEquals(Reason.REFUSED, assertThrows(E2dbException.class, db::tables).reason());
      }
    }
  }

  @Test
  void aRoleForTheNamespaceIsEnough(@TempDir Path dir) {
    try (RealEtcd etcd = SharedEtcd.alone(dir)) {
      etcd.etcdctl("user", "add", "root:secret");
      etcd.etcdctl("role", "add", "app");
      etcd.etcdctl("role", "grant-permission", "app", "--prefix=true", "readwrite", "/e2db/app/");
      // As long as marks lay outside of the namespace, a role could name the tables alone.
      for (String prefix :
          List.of("/e2db/tables/table/", "/e2db/tables/data/", "/_e2d/e2db/mark/")) {
        etcd.etcdctl("role", "grant-permission", "app", "--prefix=true", "readwrite", prefix);
      }
      etcd.etcdctl("user", "add", "app:secret");
      etcd.etcdctl("user", "grant-role", "app", "app");
      etcd.etcdctl("auth", "enable");
      E2dbConfig config = E2dbConfig.of(etcd.clientUrl).withUser("app", "secret");
      try (E2db db = E2db.connect(config.withNamespace("app"))) {
        E2dbTable<Row> rows = db.table(Row.class);
        rows.insert(new Row(1, "one"));
        try (Watch<Row> watch = rows.query().watch();
            Live<Row> live = rows.live(new Row(1, ""));
            HeldLock lock = db.locks().acquire("lock", LONG).orElseThrow()) {
          assertEquals(rows.all().size(), watch.next(LONG).orElseThrow().list().size());
          db.execute(tx -> {
            tx.holding(lock);
            tx.in(rows).update(new Row(1, "changed"));
          });
          await().atMost(LONG).until(() -> live.get().text().equals("changed"));
        }
      }
      try (E2db tables = E2db.connect(config.withNamespace("tables"))) {
        assertEquals("one", tables.table(Row.class).insert(new Row(1, "one")).text());
      }
      try (E2db other = E2db.connect(config.withNamespace("other"))) {
        assertEquals(Reason.REFUSED, assertThrows(E2dbException.class, other::tables).reason());
      }
    }
  }

  private static void restart(RealEtcd etcd) {
    etcd.stop();
    etcd.foundAlone().awaitServing();
  }
}
