package sh.crit.e2d.db.rolling;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.cache.Live;
import sh.crit.e2d.db.rolling.ModelRelease.Item;
import sh.crit.e2d.db.rolling.ModelRelease.Values;
import sh.crit.e2d.db.watch.Change;
import sh.crit.e2d.db.watch.Changes;
import sh.crit.e2d.db.watch.Watch;

/** A running release, which opens its table, cache, live row and watch only once. */
final class DeployedService<T extends Item> implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Values DEFAULT = new Values(0, "", "", 0);

  final ModelRelease<T> release;
  final E2db db;
  final E2dbTable<T> table;
  private final Cache<T> cache;
  private final Live<T> live;
  private final Watch<T> watch;
  private final Map<Integer, T> watched = new TreeMap<>();

  DeployedService(E2dbConfig config, ModelRelease<T> release, boolean background) {
    this.release = release;
    db = E2db.connect(config);
    table = db.table(release.type(), release.options(background));
    cache = table.cache();
    live = table.live(release.row().apply(DEFAULT));
    watch = table.query().watch();
  }

  void put(Values values) {
    table.upsert(release.row().apply(values));
  }

  /** Only a release that declares the unique constraint may fail because of a duplicate. */
  void awaitMigration() {
    try {
      assertTrue(db.awaitMigration(table, TIMEOUT));
    } catch (E2dbException e) {
      if (!release.unique() || e.reason() != Reason.NOT_UNIQUE) {
        throw e;
      }
    }
  }

  void verify(Map<Integer, Values> rows, DrawnQuery query) {
    List<T> expected = rows.values().stream().map(release.row()).toList();
    assertEquals(expected, table.all());
    query.verify(expected, query.on(table).list());
    assertEquals(expected.stream().filter(query.matches()).count(), query.on(table).count());
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          watch.next(Duration.ofMillis(1)).ifPresent(this::apply);
          assertEquals(expected, List.copyOf(watched.values()), "watch");
          assertEquals(expected, cache.list(table.query()), "cache");
          assertEquals(release.row().apply(rows.getOrDefault(0, DEFAULT)), live.get(), "live");
        });
    query.verify(expected, cache.list(query.on(table)));
  }

  private void apply(Changes<T> changes) {
    if (changes.reset()) {
      watched.clear();
    }
    for (Change<T> change : changes.list()) {
      if (change instanceof Change.Deleted<T>) {
        watched.remove(change.row().id());
      } else {
        watched.put(change.row().id(), change.row());
      }
    }
  }

  @Override
  public void close() {
    watch.close();
    live.close();
    cache.close();
    db.close();
  }
}
