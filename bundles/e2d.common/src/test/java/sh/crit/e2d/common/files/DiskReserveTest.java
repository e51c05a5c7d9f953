package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskReserveTest {
  @TempDir Path dir;

  @ParameterizedTest(name = "{4}")
  @CsvSource({
    "400,250,10,110,a small disk",
    "10000,9000,100,2000,a fifth",
    "10000,7000,2000,3500,a defragmentation stays above the threshold",
    "1000000,180000,100,165000,a fairly full disk",
    "1000000,120000,100,110000,others have crossed a threshold",
    "1000000,500,100,484,only etcd's own room is left",
    "400,400,2000,100,the database is elsewhere"
  })
  void keeps(long size, long room, long database, long mebibytes, String what) {
    assertEquals(
        mebibytes << 20, DiskReserve.of(dir, database << 20).kept(size << 20, room << 20), what);
  }

  @Test
  void aRepairLeavesOnlyTheLog() {
    assertEquals(DiskReserve.NEW_LOG, DiskReserve.forRepair(dir).kept(1L << 40, 1L << 36));
  }

  @Test
  void aStreamEndsWhenOthersFillTheDisk() throws Exception {
    long[] free = {FreeSpace.UNKNOWN};
    OutputStream file =
        new DiskReserve(dir, any -> free[0], 0, false).guard(OutputStream.nullOutputStream(), 0);
    file.write(new byte[1 << 20]);
    free[0] = 2 << 20;

    assertThrows(DiskReserve.ReservedException.class, () -> file.write(new byte[1 << 20]));
  }

  @Test
  void anotherDiskIsFreeOnlyIfEtcdsIsKnown() {
    DiskReserve other = DiskReserve.of(Path.of("/dev"), 0);

    assertTrue(other.unlessApart(List.of(dir)).isEmpty());
    assertTrue(other.unlessApart(List.of()).isPresent());
    assertTrue(DiskReserve.of(dir.resolve("new"), 0).unlessApart(List.of(dir)).isPresent());
  }
}
