package sh.crit.e2d.snapshot.internal.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.snapshot.internal.lease.LeaseRecord.EMPTIED;
import static sh.crit.e2d.snapshot.internal.lease.LeaseRecord.PASSED_ON;
import static sh.crit.e2d.spi.etcd.KnownLeases.ANY_KEYS;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecord.Lease;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.EtcdChanges;
import sh.crit.e2d.spi.etcd.KnownLeases;

/** Locks are told from data that only expires. */
class UnrenewedLeasesTest {
  private static final long NO_LEASE = 0;

  @TempDir Path dir;
  private final Keys etcd = new Keys();
  private final Map<Long, Long> recorded = new HashMap<>();
  private UnrenewedLeases leases;

  @BeforeEach
  void lead() {
    FakeEtcd member = new FakeEtcd();
    leases =
        new UnrenewedLeases(
            etcd, new OwnMember(member, member, "http://n1", () -> "n1"), dir.resolve("spool"));
  }

  @AfterEach
  void close() {
    leases.close();
  }

  /** Looks at all leases, and returns what is recorded for one of them. */
  private long look(long lease) throws E2dException {
    recorded.putAll(
        leases.look(
            etcd.leased.keySet().stream()
                .map(id -> new Lease(id, 300, 0, 1, 0, recorded.getOrDefault(id, ANY_KEYS)))
                .toList()));
    return recorded.getOrDefault(lease, ANY_KEYS);
  }

  private void putData(long lease, int count) {
    IntStream.range(0, count).forEach(i -> etcd.put("data/" + i, lease));
  }

  @Test
  void aLockIsReleasedOnALeaseThatOnceHadManyKeys() throws Exception {
    putData(1, 20_000);
    assertEquals(ANY_KEYS, look(1));
    etcd.deleteAllOf(1);
    assertEquals(EMPTIED, look(1));
    etcd.put("lock", 1);
    assertEquals(ANY_KEYS, look(1));
    etcd.deleteAllOf(1);
    assertEquals(EMPTIED, look(1));
  }

  @Test
  void aLockIsReleasedAmongThousandsOfLeasesAndTakenByAnother() throws Exception {
    IntStream.rangeClosed(1, 4500).forEach(i -> etcd.put("lock/of-" + i, i));
    look(1);
    for (long lease : List.of(1L, 2500L, 4500L)) {
      etcd.deleteAllOf(lease);
      etcd.put("lock/of-" + lease, 9000);
      assertEquals(EMPTIED, look(lease));
    }
    assertEquals(ANY_KEYS, look(2));
  }

  @Test
  void oneKeyThatMovesKeepsTheDataWhereverItIsAmongTheDeleted() throws Exception {
    long lease = 10;
    for (int moved : List.of(0, 63, 64, 199)) {
      putData(++lease, 200);
      look(lease);
      etcd.put("data/" + moved, moved == 0 ? NO_LEASE : 2);
      etcd.deleteAllOf(lease);
      assertEquals(PASSED_ON, look(lease));
    }
  }

  @Test
  void theNextLeaderKnowsThatAKeyHasMoved() throws Exception {
    putData(1, 20);
    look(1);
    etcd.put("data/7", 2);
    look(1);
    close();
    lead();
    look(1);
    etcd.deleteAllOf(1);
    assertEquals(PASSED_ON, look(1));
  }

  @Test
  void dataThatGrowsAndShrinksStays() throws Exception {
    etcd.put("first", 1);
    look(1);
    putData(1, 100);
    assertEquals(ANY_KEYS, look(1));
    etcd.delete("first");
    assertEquals(ANY_KEYS, look(1));
  }

  @Test
  void aLockOfEtcdIsFoundOnALeaseThatHadData() throws Exception {
    long lease = 0x694d77aa9e38260fL;
    String lock = "lock/694d77aa9e38260f";
    putData(lease, 20);
    look(lease);
    putData(2, 20);
    assertEquals(PASSED_ON, look(lease));
    etcd.put(lock, lease);
    assertEquals(KnownLeases.share(Sha256.begin(), Bytes.of(lock).toArray()), look(lease));
  }

  @Test
  void numberedDataIsNoLock() throws Exception {
    etcd.put("data/7", 7);
    assertEquals(ANY_KEYS, look(7));
  }

  @Test
  void aDiskThatFailsStopsNoRecordingAndCostsNoData() throws Exception {
    putData(1, 20);
    look(1);
    Files.delete(dir.resolve("spool"));
    Files.createFile(dir.resolve("spool"));
    etcd.put("data/7", 2);
    etcd.deleteAllOf(1);
    assertEquals(ANY_KEYS, look(1));
    assertTrue(Files.deleteIfExists(dir.resolve("spool")));
    assertEquals(PASSED_ON, look(1));
  }

  /** The keys of an etcd, with their leases. */
  private static final class Keys implements EtcdChanges {
    final Map<Long, Set<Bytes>> leased = new TreeMap<>();
    private final Map<Bytes, Long> created = new HashMap<>();
    private final Map<Bytes, Set<Bytes>> places = new HashMap<>();
    private long revision = 1;

    void put(String name, long lease) {
      Bytes key = Bytes.of(name);
      created.putIfAbsent(key, ++revision);
      detach(key);
      if (lease != NO_LEASE) {
        places.put(key, leased.computeIfAbsent(lease, id -> new LinkedHashSet<>()));
        places.get(key).add(key);
      }
    }

    void delete(String name) {
      detach(Bytes.of(name));
      created.remove(Bytes.of(name));
    }

    void deleteAllOf(long lease) {
      leased.get(lease).forEach(created::remove);
      leased.get(lease).clear();
    }

    private void detach(Bytes key) {
      if (places.containsKey(key)) {
        places.remove(key).remove(key);
      }
    }

    @Override
    public long leasedKeys(String endpoint, long lease, Consumer<Bytes> keys, Duration deadline) {
      leased.get(lease).forEach(keys);
      return revision;
    }

    @Override
    public boolean anyExistsSince(
        String endpoint, List<Bytes> keys, long since, Duration deadline) {
      return keys.stream().anyMatch(key -> created.getOrDefault(key, Long.MAX_VALUE) <= since);
    }

    @Override
    public Feed watch(String endpoint, long from, Duration deadline) {
      throw new AssertionError("changes are not wanted");
    }

    @Override
    public OptionalLong grantedTtl(String endpoint, long lease, Duration deadline) {
      throw new AssertionError("changes are not wanted");
    }

    @Override
    public Replay replay(String endpoint, Duration deadline) {
      throw new AssertionError("changes are not wanted");
    }
  }
}
