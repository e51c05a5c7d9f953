package sh.crit.e2d.keyspace.internal.past;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdRecords;
import sh.crit.e2d.internal.etcd.data.Bytes;

class LastChangesTest {
  @TempDir Path dir;

  @Test
  void keepsTheLastChangeOfEachKeyThroughSeveralMerges() throws Exception {
    List<Integer> order = new ArrayList<>(IntStream.range(0, 1024).boxed().toList());
    Collections.shuffle(order, new Random(1));
    try (LastChanges changes = new LastChanges(new TemporaryDirectory(dir, FreeSpace::ofSystem))) {
      for (int number : order) {
        changes.add(
            new EtcdRecords.Position(number / 512, number % 512),
            number % 7 == 0
                ? new EtcdChanges.Delete(key(number))
                : new EtcdChanges.Put(key(number), Bytes.of("v" + number), 0, 1, 1));
      }
      changes.sort();

      KeyState.Cursor keys = changes.keys(key -> !LastChanges.isDeleted(key));
      for (int number : IntStream.range(768, 1024).filter(each -> each % 7 != 0).toArray()) {
        KeyState.Key key = keys.next().orElseThrow();
        assertEquals(key(number), key.name());
        assertEquals(Bytes.of("v" + number), changes.value(key));
      }
      assertEquals(Optional.empty(), keys.next());
      for (int number = 768; number < 1024; number++) {
        assertEquals(
            number % 7 == 0, LastChanges.isDeleted(changes.find(key(number)).orElseThrow()));
      }
      assertEquals(Optional.empty(), changes.find(Bytes.of("")));
      assertEquals(Optional.empty(), changes.find(Bytes.of("a")));
      assertEquals(0, FileTree.size(dir), "the file has no name");
    }
  }

  /** One of 256 keys, so long that few of them fit the buffer. */
  private static Bytes key(int number) {
    return Bytes.of(Arrays.copyOf(new byte[] {(byte) number}, 30_000));
  }

  @Test
  void stopsBeforeTheDiskIsFull() throws Exception {
    try (LastChanges changes = new LastChanges(new TemporaryDirectory(dir, path -> 260 << 20))) {
      EtcdChanges.Put large = new EtcdChanges.Put(key(0), Bytes.of(new byte[16 << 20]), 0, 1, 1);
      assertEquals(
          ErrorCode.STORAGE_UNUSABLE,
          assertThrows(E2dException.class, () -> changes.append(1, large)).code());
    }
  }
}
