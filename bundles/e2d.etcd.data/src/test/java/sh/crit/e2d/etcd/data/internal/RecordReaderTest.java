package sh.crit.e2d.etcd.data.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords.Extent;
import sh.crit.e2d.internal.etcd.data.KeyRecord;
import sh.crit.e2d.testkit.etcd.RealEtcd;

class RecordReaderTest {
  @TempDir Path dir;

  private static List<Bytes> write(RealEtcd etcd) {
    Random random = new Random(1);
    List<Bytes> values = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      byte[] value = new byte[i == 20 ? 1_200_000 : random.nextInt(1 << (i % 18))];
      random.nextBytes(value);
      etcd.put("k" + i % 30, value);
      values.add(Bytes.of(value));
    }
    etcd.delete("k0");
    values.add(Bytes.of(""));
    return values;
  }

  @Test
  void bothDirectionsGiveEachRecordOnceAlsoAcrossADefragmentation() throws E2dException {
    try (RealEtcd etcd = new RealEtcd("a", dir, "http").foundAlone().awaitServing()) {
      DatabaseRecords records = new RecordReader(etcd.dataDir.resolve("member/snap/db"));
      List<Bytes> written = write(etcd);
      await().until(() -> records.extent().equals(new Extent(42, 0, true)));

      List<Bytes> read = new ArrayList<>();
      records.oldestFirst(
          0,
          Long.MAX_VALUE,
          (record, value) -> {
            if (read.isEmpty()) {
              etcd.call("maintenance/defragment", "{}");
            }
            assertEquals(value.read(), records.value(record.position()));
            return read.add(value.read());
          });
      assertEquals(written, read);

      read.clear();
      records.newestFirst(5, 41, (record, value) -> read.add(value.read()));
      Collections.reverse(read);
      assertEquals(written.subList(3, 40), read);

      List<KeyRecord> last = new ArrayList<>();
      records.newestFirst(0, 42, (record, value) -> !last.add(record));
      assertEquals(
          List.of(new KeyRecord(new Position(42, 0), Bytes.of("k0"), true, 0, 0, 0, 0)), last);

      etcd.call("kv/compaction", "{\"physical\":true,\"revision\":41}");
      await().until(() -> records.extent().equals(new Extent(42, 41, true)));
      assertEquals(
          ErrorCode.COMPACTED,
          assertThrows(E2dException.class, () -> records.value(new Position(3, 0))).code());
    }
  }

  @Test
  void aMissingFileIsToldFromADamagedOneAndFromAnInterrupt() throws IOException {
    DatabaseRecords records = new RecordReader(dir.resolve("db"));
    assertEquals(ErrorCode.NOT_FOUND, assertThrows(E2dException.class, records::extent).code());

    Files.write(dir.resolve("db"), new byte[20_000]);
    assertEquals(
        ErrorCode.STORAGE_UNUSABLE, assertThrows(E2dException.class, records::extent).code());

    Thread.currentThread().interrupt();
    ErrorCode code = assertThrows(E2dException.class, records::extent).code();
    assertTrue(Thread.interrupted());
    assertEquals(ErrorCode.CANCELLED, code);
  }
}
