package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Every type is read as it was written, in classes and in records. */
@ExtendWith(SharedEtcd.class)
class TypesTest {
  enum Color {
    RED,
    GREEN
  }

  record Point(int x, Optional<Integer> y) {}

  record All(
      @Id String id,
      @Index long whole,
      int number,
      short small,
      byte tiny,
      @Index double real,
      float single,
      boolean yes,
      char letter,
      Long boxed,
      @Index Color color,
      BigInteger big,
      @Index BigDecimal money,
      UUID uuid,
      URI uri,
      Path path,
      @Index InetAddress address,
      ZoneId zone,
      @Index Instant at,
      LocalDate day,
      LocalTime time,
      LocalDateTime local,
      OffsetDateTime offset,
      ZonedDateTime zoned,
      Duration took,
      Optional<Color> maybe,
      @Index List<String> tags,
      Set<Color> colors,
      Map<String, Point> points,
      Point point,
      List<Optional<Point>> none) {}

  static class Base {
    @Id @Increment private long id;
  }

  static class Thing extends Base {
    @Index private String name;
    private byte[] data;
    private transient String cache = "never stored";
    private final List<Integer> sizes;
    private boolean active;

    Thing() {
      this.sizes = List.of();
    }

    Thing(String name, byte[] data, List<Integer> sizes) {
      this.name = name;
      this.data = data;
      this.sizes = sizes;
    }

    String getName() {
      return name;
    }

    boolean isActive() {
      return active;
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

  private static All all(String id, int i) {
    Instant at = Instant.parse("2026-11-24T08:00:00Z").plusNanos(i);
    return new All(
        id,
        i * 1_000_000_007L,
        -i,
        (short) i,
        (byte) i,
        i / 3.0,
        i / 7f,
        true,
        '+',
        i == 0 ? null : 9_007_199_254_740_993L,
        Color.GREEN,
        BigInteger.TWO.pow(70 + i),
        new BigDecimal("12.50").scaleByPowerOfTen(i),
        new UUID(i, i),
        URI.create("http://example.org/" + i),
        Path.of("/var/lib", "e2d " + i),
        InetAddress.getLoopbackAddress(),
        ZoneId.of("Europe/Oslo"),
        at,
        LocalDate.of(2026, 11, 24),
        LocalTime.of(8, 0, 0, i),
        LocalDateTime.of(2026, 11, 24, 8, 0),
        OffsetDateTime.parse("2026-11-24T08:00:00+02:00"),
        ZonedDateTime.parse("2026-11-24T08:00:00+01:00[Europe/Oslo]"),
        Duration.ofMillis(i),
        i == 0 ? Optional.empty() : Optional.of(Color.RED),
        i == 0 ? null : List.of("t" + i, "even" + i % 2),
        Set.of(Color.RED),
        Map.of("a", new Point(1, Optional.empty())),
        i == 0 ? null : new Point(i, Optional.of(2)),
        List.of());
  }

  @Test
  void everyTypeIsReadAsItWasWritten() {
    E2dbTable<All> table = db.table(All.class);
    for (int i = 0; i < 5; i++) {
      All row = table.insert(all("k" + i, i));
      assertEquals(row, table.get("k" + i).orElseThrow());
    }
    assertEquals("k3", table.findOne(All::whole, 3_000_000_021L).orElseThrow().id());
    assertEquals("k3", table.findOne(All::real, 1.0).orElseThrow().id());
    assertEquals("k1", table.findOne(All::money, new BigDecimal("125")).orElseThrow().id());
    assertEquals("k4", table.findOne(All::offset, all("", 4).offset()).isPresent() ? "k4" : "");
    assertEquals(
        List.of("k1", "k3"),
        table.where(Filter.contains(All::tags, "even1")).list().stream().map(All::id).toList());
    assertEquals(List.of("tags"), table.where(Filter.contains(All::tags, "x")).explain().indexes());
    assertEquals(
        List.of("k3", "k4"),
        table.where(Filter.gt(All::at, all("", 2).at())).list().stream().map(All::id).toList());
    assertEquals(5, table.where(Filter.eq(All::color, Color.GREEN)).count());
    assertEquals(5, table.where(Filter.eq("points.a.x", 1)).count());
  }

  @Test
  void classesAreNumberedAndRead() {
    E2dbTable<Thing> things = db.table(Thing.class);
    byte[] data = {0, -1, 5};
    Thing thing = new Thing("it", data, List.of(1, 2));
    assertEquals(thing, things.insert(thing));
    Thing found = things.findOne(Thing::getName, "it").orElseThrow();
    assertArrayEquals(data, found.data);
    assertEquals(List.of(1, 2), found.sizes);
    assertEquals(1, ((Base) found).id);
    assertEquals("never stored", found.cache);
    assertEquals(1, things.where(Filter.eq(Thing::isActive, false)).count());
    Thing bare = things.insert(new Thing(null, null, List.of()));
    assertNull(things.get(((Base) bare).id).orElseThrow().data);
    assertEquals(1, things.where(Filter.eq(Thing::getName, null)).count());
  }

  @Test
  void aFailedInsertResetsTheNumberOfItsObject() {
    E2dbTable<Thing> things = db.table(Thing.class);
    Thing thing = new Thing("it", null, List.of());
    assertThrows(
        IllegalStateException.class,
        () ->
            db.execute(tx -> {
              tx.in(things).insert(thing);
              throw new IllegalStateException("no");
            }));
    assertEquals(0, ((Base) thing).id);
  }

  @Test
  void valuesThatCannotBeStoredAreRefused() {
    E2dbTable<Thing> things = db.table(Thing.class);
    Thing bad = new Thing("it", null, Arrays.asList(1, null));
    E2dbException refusal = assertThrows(E2dbException.class, () -> things.insert(bad));
    assertEquals(Reason.BAD_VALUE, refusal.reason());
    assertEquals("Thing.sizes", refusal.subject());
  }

  @Test
  void invalidQueriesAreRefused() {
    E2dbTable<All> table = db.table(All.class);
    List<org.junit.jupiter.api.function.Executable> questions =
        List.of(
            () -> table.where(Filter.eq("nowhere", 1)),
            () -> table.where(Filter.eq("whole", "text")),
            () -> table.where(Filter.eq("point", 1)),
            () -> table.where(Filter.eq("tags", "x")),
            () -> table.where(Filter.contains("whole", "x")),
            () -> table.where(Filter.startsWith("whole", "x")),
            () -> table.where(Filter.eq("number", 5_000_000_000L)),
            () -> table.where(Filter.eq(row -> row.id(), "x")),
            () -> table.query().orderBy("tags"),
            () -> table.query().limit(-1),
            () -> table.get(1, 2),
            () -> table.get(5),
            // Cut within a character; it must not count as "k?".
            () -> table.get("k\uD83D"),
            () -> table.delete("k\uD83D"),
            () -> table.where(Filter.contains("tags", "k\uD83D")),
            () -> table.where(Filter.startsWith("id", "k\uD83D")));
    for (var question : questions) {
      E2dbException refusal = assertThrows(E2dbException.class, question);
      assertEquals(Reason.BAD_QUERY, refusal.reason(), refusal::toString);
    }
  }

  record Host(@Id String id, @Index InetAddress address, @Index List<InetAddress> others) {}

  @Test
  void aLinkLocalAddressIsStoredWithoutTheInterface(E2dbConfig given, RealEtcd etcd)
      throws Exception {
    byte[] bytes = InetAddress.getByName("fe80::1").getAddress();
    InetAddress link = Inet6Address.getByAddress(null, bytes, 1);
    try (E2db there = E2db.connect(given)) {
      E2dbTable<Host> hosts = there.table(Host.class);
      hosts.insert(new Host("new", link, List.of(link)));
      assertEquals("fe80:0:0:0:0:0:0:1", there.documents("host").get("new").get().get("address"));

      // Another machine has stored its interface.
      hosts.insert(new Host("old", link, List.of(link)));
      String data = "/e2db/" + given.namespace() + "/data/host/";
      String row = etcd.etcdctl("get", "--print-value-only", data + "row/old").strip();
      for (String name : List.of("%1", "%nowhere")) {
        String former = row.replace("0:1", "0:1" + name);
        hosts.delete("old");
        etcd.etcdctl("put", data + "row/old", former);
        String place = "fe80:0:0:0:0:0:0:1" + name.replace("%", ",25") + "+old";
        etcd.etcdctl("put", data + "index/address/" + place, former);
        etcd.etcdctl("put", data + "index/others/" + place, former);
        assertEquals(link, hosts.all().get(1).address());
        int found = name.equals("%1") ? 2 : 1;
        assertEquals(found, hosts.find(Host::address, link).size());
        assertEquals(found, hosts.where(Filter.contains(Host::others, link)).count());
        assertEquals(0, there.reindex(hosts));
      }
      hosts.update("old", now -> now);
      assertEquals(2, hosts.find(Host::address, link).size());
      assertEquals(0, there.reindex(hosts));
    }
  }

  record Peer(@Id InetAddress address, int port) {}

  @Test
  void anAddressInAKeyKeepsItsInterface() throws Exception {
    byte[] bytes = InetAddress.getByName("fe80::1").getAddress();
    InetAddress link = Inet6Address.getByAddress(null, bytes, 1);
    E2dbTable<Peer> peers = db.table(Peer.class);
    peers.insert(new Peer(link, 1));
    assertEquals(1, peers.get(link).orElseThrow().port());
    assertEquals(1, peers.find(Peer::address, link).size());
    assertEquals(1L, db.documents("peer").get(link.getHostAddress()).orElseThrow().get("port"));
  }
}
