package sh.crit.e2d.keyspace.internal.deletions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.KeyRecord;

class LeasedKeysTest {
  private final LeasedKeys keys = new LeasedKeys();

  private boolean take(int key, boolean deletion, long lease) {
    return keys.take(
        new KeyRecord(new Position(1, 0), Bytes.of("/k/" + key), deletion, 0, 0, lease, 0));
  }

  @Test
  void aDeletionHasTheLeaseOfTheLastWrite() {
    Random random = new Random(1);
    Set<Integer> leased = new HashSet<>();
    for (int i = 0; i < 50_000; i++) {
      int key = random.nextInt(2000);
      if (random.nextBoolean()) {
        leased.add(key);
        assertTrue(take(key, false, 7));
      } else {
        boolean deletion = random.nextBoolean();
        assertEquals(leased.remove(key) && deletion, take(key, deletion, 0));
      }
    }
  }

  @Test
  void aFullTableMissesNoLease() {
    assertTrue(IntStream.range(0, 500_000).allMatch(key -> take(key, false, 7)));
    assertTrue(IntStream.range(-1000, 0).filter(key -> take(key, true, 0)).count() < 30);
    assertTrue(IntStream.range(0, 500_000).allMatch(key -> take(key, true, 0)));
  }
}
