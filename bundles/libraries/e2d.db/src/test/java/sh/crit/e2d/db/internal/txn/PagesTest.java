package sh.crit.e2d.db.internal.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Ranges that are read in pages. */
@ExtendWith(SharedEtcd.class)
@Tag("long")
class PagesTest {
  private static List<List<KeyValue>> pages(E2dbConfig config, String prefix) {
    List<List<KeyValue>> pages = new ArrayList<>();
    try (Etcd etcd = new Etcd(config)) {
      Pages.walk(
          etcd,
          OpenTable.below(ByteString.copyFromUtf8(prefix)),
          false,
          page -> pages.add(page) ? page.size() : 0);
    }
    return pages;
  }

  @Test
  void largeValuesAreNotAllReadAtOnce(E2dbConfig config, RealEtcd etcd) {
    for (int i = 10; i < 40; i++) {
      etcd.put("/large/" + i, new byte[1 << 20]);
    }
    List<List<KeyValue>> pages = pages(config, "/large/");
    assertEquals(30, pages.stream().mapToInt(List::size).sum());
    assertTrue(pages.stream().allMatch(page -> page.size() <= 16), pages.size() + " pages");
  }

  @Test
  void manyKeysAreVisitedOnceAndInOrder(E2dbConfig config, RealEtcd etcd) {
    etcd.putMany("/many/", 1700);
    List<List<KeyValue>> pages = pages(config, "/many/");
    List<String> keys =
        pages.stream().flatMap(List::stream).map(one -> one.getKey().toStringUtf8()).toList();
    assertEquals(1700, keys.size());
    assertEquals(keys.stream().sorted().distinct().toList(), keys);
    assertTrue(pages.stream().allMatch(page -> page.size() <= 500));
  }
}
