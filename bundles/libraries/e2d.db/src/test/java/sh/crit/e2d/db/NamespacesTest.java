package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Namespaces, and the state after e2d has cleared one because of a restore. */
@ExtendWith(SharedEtcd.class)
class NamespacesTest {
  record Host(@Id @Increment long id, @Unique String name) {}

  @Test
  void namespacesDoNotSeeEachOther(E2dbConfig one, E2dbConfig other) {
    for (E2dbConfig second : List.of(other, one.withPassingNamespace(one.namespace()))) {
      try (E2db first = E2db.connect(one);
          E2db apart = E2db.connect(second)) {
        first.table(Host.class).upsert(new Host(1, "a"));
        assertEquals(List.of(), apart.tables());
        assertEquals(1, apart.table(Host.class).insert(new Host(0, "a")).id());
      }
    }
  }

  @Test
  void clearedNamespacesAreRecreatedAndOthersAreUntouched(RealEtcd etcd, E2dbConfig config) {
    try (E2db lasting = E2db.connect(config);
        E2db passing = E2db.connect(config.withPassingNamespace(config.namespace()))) {
      E2dbTable<Host> kept = lasting.table(Host.class);
      E2dbTable<Host> gone = passing.table(Host.class);
      kept.insert(new Host(0, "a"));
      gone.insert(new Host(0, "a"));
      CompletableFuture<String> loss = new CompletableFuture<>();
      passing
          .locks(Duration.ofSeconds(7))
          .acquire("host", Duration.ofSeconds(30))
          .orElseThrow()
          .onLoss(loss::complete);

      etcd.etcdctl("del", "--prefix", "/_e2d/");

      assertEquals(2, kept.insert(new Host(0, "b")).id());
      E2dbException dropped =
          assertThrows(E2dbException.class, () -> gone.insert(new Host(0, "b")));
      assertEquals(Reason.SCHEMA_DIFFERS, dropped.reason());
      assertEquals(1, passing.table(Host.class).insert(new Host(0, "b")).id());
      assertTrue(loss.orTimeout(1, TimeUnit.MINUTES).join().contains("key"));
    }
  }
}
