package sh.crit.e2d.db.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.lock.HeldLock;
import sh.crit.e2d.db.lock.Leadership;
import sh.crit.e2d.db.testing.RealCluster;

/** Locks, watches and caches survive the loss of the leader of three members. */
@Tag("long")
class FailoverTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final int ROWS = 300;

  record Event(@Id int id) {}

  @TempDir Path dir;

  @Test
  void watchesSurviveFailuresWithoutMissingOrRepeatingChanges() {
    try (RealCluster cluster = new RealCluster(dir);
        E2db writer = E2db.connect(cluster.config().withTimeout(LONG));
        E2db reader = E2db.connect(cluster.config().withTimeout(LONG));
        HeldLock lock = reader.locks(Duration.ofSeconds(30)).acquire("held", LONG).orElseThrow();
        Leadership boss = writer.locks().election("boss").campaign("me", LONG).orElseThrow();
        Cache<Event> cache = reader.table(Event.class).cache();
        Watch<Event> watch = reader.table(Event.class).query().watch()) {
      assertTrue(watch.next(LONG).orElseThrow().reset());
      E2dbTable<Event> events = writer.table(Event.class);
      CompletableFuture<Void> writing =
          CompletableFuture.runAsync(
              () -> IntStream.range(0, ROWS).forEach(i -> events.insert(new Event(i))),
              Thread.ofPlatform().daemon()::start);

      List<Integer> told = new ArrayList<>();
      while (told.size() < ROWS) {
        Changes<Event> changes = watch.next(LONG).orElseThrow();
        assertFalse(changes.reset());
        changes.list().forEach(change -> told.add(change.row().id()));
        if (told.size() == ROWS / 3) {
          cluster.leader().kill();
        }
      }
      writing.join();
      assertEquals(IntStream.range(0, ROWS).boxed().toList(), told);
      assertTrue(cache.awaitRevision(writer.revision(), LONG));
      assertEquals(ROWS, cache.count(events.query()));

      assertTrue(lock.isHeld());
      reader.execute(tx -> {
        tx.holding(lock);
        tx.in(reader.table(Event.class)).insert(new Event(ROWS));
      });
      assertEquals("me", reader.locks().election("boss").leader().orElseThrow().value());
      boss.proclaim("still the leader");
    }
  }
}
