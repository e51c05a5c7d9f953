package sh.crit.e2d.db.cache;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

@ExtendWith(SharedEtcd.class)
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class LiveTest {
  private static final Setting DEFAULT = new Setting("a", 1);

  record Setting(@Id String name, int value) {}

  @Test
  void followsItsRowAlone(E2dbConfig config) {
    List<Integer> seen = new CopyOnWriteArrayList<>();
    try (E2db db = E2db.connect(config)) {
      E2dbTable<Setting> settings = db.table(Setting.class);
      settings.insert(new Setting("b", 7));
      try (Live<Setting> live = settings.live(DEFAULT)) {
        live.onChange(now -> seen.add(now.value()));
        settings.insert(new Setting("a", 2));
        settings.update(new Setting("b", 8));
        settings.update(new Setting("a", 3));
        settings.delete("a");

        await().until(() -> seen.size() == 4);
        assertEquals(List.of(1, 2, 3, 1), seen);
        assertEquals(DEFAULT, live.get());
        assertEquals(Optional.empty(), live.problem());
      }
      settings.insert(new Setting("a", 4));
      assertEquals(4, settings.live(DEFAULT).get().value());
    }
  }

  @Test
  void etcdSendsNoOtherRows(@TempDir Path dir) {
    try (RealEtcd etcd = SharedEtcd.alone(dir);
        E2db db = E2db.connect(E2dbConfig.of(etcd.clientUrl))) {
      E2dbTable<Setting> settings = db.table(Setting.class);
      Live<Setting> live = settings.live(DEFAULT);
      for (int i = 0; i < 20; i++) {
        settings.insert(new Setting("other" + i, i));
      }
      settings.insert(new Setting("a", 2));
      await().until(() -> live.get().value() == 2);
      String sent = "etcd_debugging_mvcc_events_total ";
      assertEquals(
          List.of(sent + 1), etcd.get("/metrics").lines().filter(l -> l.startsWith(sent)).toList());
    }
  }

  @Test
  void aListenerThatFailsStopsNothing(E2dbConfig config) {
    List<Integer> seen = new CopyOnWriteArrayList<>();
    try (E2db db = E2db.connect(config)) {
      E2dbTable<Setting> settings = db.table(Setting.class);
      Live<Setting> live = settings.live(DEFAULT);
      live.onChange(now -> {
        if (now.value() == 2) {
          throw new AssertionError("2");
        }
      });
      live.onChange(now -> seen.add(now.value()));
      settings.upsert(new Setting("a", 2));
      settings.upsert(new Setting("a", 3));

      await().until(() -> seen.equals(List.of(1, 2, 3)));
    }
  }

  @Test
  void keepsTheRowAndTellsThatEtcdIsSilent(@TempDir Path dir) throws Exception {
    try (RealEtcd etcd = SharedEtcd.alone(dir);
        E2db db = E2db.connect(E2dbConfig.of(etcd.clientUrl))) {
      E2dbTable<Setting> settings = db.table(Setting.class);
      settings.insert(new Setting("a", 5));
      Live<Setting> live = settings.live(DEFAULT);
      Cache<Setting> cache = settings.cache();
      etcd.freeze();

      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> live.problem().isPresent() && cache.problem().isPresent());

      assertTrue(live.problem().get().contains("no member of etcd has answered for"));
      assertTrue(live.age().compareTo(Duration.ofSeconds(10)) > 0);
      assertTrue(cache.age().compareTo(Duration.ofSeconds(10)) > 0);
      assertEquals(5, live.get().value());
      live.close();
      assertEquals(Reason.CLOSED, assertThrows(E2dbException.class, live::get).reason());
    }
  }
}
