package sh.crit.e2d.db.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.testing.SharedEtcd;

/** A cache gives out the same object again only if nobody can change it. */
@ExtendWith(SharedEtcd.class)
class SharedRowsTest {
  record Place(String city, Optional<Integer> floor) {}

  record Host(@Id String name, List<Place> places, Map<String, Integer> ports) {
    Host {
      places = List.copyOf(places);
    }
  }

  static final class Counter {
    @Id String name = "c";
    int count;
  }

  static final class Box {
    int size = 1;
  }

  record Parcel(@Id String name, Box box) {}

  record Queue(@Id String name, List<String> jobs) {
    Queue {
      jobs = new ArrayList<>(jobs);
    }
  }

  private E2db db;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
  }

  @AfterEach
  void close() {
    db.close();
  }

  @Test
  void anImmutableRecordIsSharedUntilItsRowChanges() {
    E2dbTable<Host> hosts = db.table(Host.class);
    Host first = new Host("a", List.of(new Place("Oslo", Optional.of(2))), Map.of("etcd", 2379));
    hosts.insert(first);
    try (Cache<Host> cache = hosts.cache()) {
      Host read = cache.get("a").orElseThrow();
      assertEquals(first, read);
      assertSame(read, cache.get("a").orElseThrow());

      Host second = new Host("a", List.of(), Map.of());
      hosts.update(second);
      assertTrue(cache.awaitRevision(db.revision(), Duration.ofMinutes(1)));
      assertEquals(second, cache.get("a").orElseThrow());
      hosts.delete("a");
      assertTrue(cache.awaitRevision(db.revision(), Duration.ofMinutes(1)));
      assertEquals(Optional.empty(), cache.get("a"));
    }
  }

  private <T> void assertNotShared(Class<T> type, T row, String key) {
    E2dbTable<T> table = db.table(type);
    table.insert(row);
    try (Cache<T> cache = table.cache()) {
      assertNotSame(cache.get(key).orElseThrow(), cache.get(key).orElseThrow());
    }
  }

  @Test
  void whatSomebodyCouldChangeIsNotShared() {
    assertNotShared(Parcel.class, new Parcel("p", new Box()), "p");
    assertNotShared(Queue.class, new Queue("q", List.of("job")), "q");
    assertNotShared(Counter.class, new Counter(), "c");
  }
}
