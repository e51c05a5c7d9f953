package sh.crit.e2d.internal.etcd.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.data.Bytes;

class SpooledChangesTest {
  private final List<Change> changes =
      IntStream.range(0, 12)
          .<Change>mapToObj(i ->
              i % 2 == 0
                  ? new Delete(Bytes.of("key" + i))
                  : new Put(Bytes.of("key" + i), Bytes.of(new byte[1 << 20]), i, 2, 3))
          .toList();

  @TempDir Path dir;

  private List<Change> built(long free) throws E2dException {
    try (SpooledChanges.Builder builder =
        new SpooledChanges.Builder(new DiskReserve(dir, any -> free, 0, false))) {
      for (Change change : changes) {
        builder.add(change);
      }
      return builder.build();
    }
  }

  @Test
  void largeChangesAreReadFromAFileWithoutAName() throws E2dException {
    List<Change> spooled = built(FreeSpace.UNKNOWN);

    assertInstanceOf(SpooledChanges.class, spooled);
    assertEquals(changes, spooled);
    assertEquals(0, dir.toFile().list().length);
  }

  @Test
  void theLastSpaceOfTheDiskIsLeftToEtcd() {
    E2dException refused = assertThrows(E2dException.class, () -> built(20 << 20));

    assertEquals(ErrorCode.STORAGE_UNUSABLE, refused.code());
  }
}
