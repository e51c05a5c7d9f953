package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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

  /** All sizes are in MiB. */
  private record FakeDisk(long size, long free, long threshold) implements FreeSpace {
    @Override
    public long at(Path path) {
      return free << 20;
    }

    @Override
    public long total(Path path) {
      return size << 20;
    }

    @Override
    public long evictionThreshold(Path path) {
      return threshold << 20;
    }
  }

  @ParameterizedTest(name = "{5}")
  @CsvSource({
    "400,250,0,10,110,a small disk",
    "200000,30010,0,100,484,85% full without a kubelet",
    "10000,7000,1500,2000,3884,a defragmentation stays above the threshold",
    "10000,1400,1500,100,484,other files have crossed the threshold",
    "400,400,0,2000,100,the database is elsewhere"
  })
  void keeps(long size, long free, long threshold, long database, long kept, String what) {
    FakeDisk disk = new FakeDisk(size, free, threshold);
    assertEquals(
        (free - kept) << 20, new DiskReserve(dir, disk, database << 20, false).balance(0), what);
  }

  @Test
  void aRepairLeavesOnlyTheLog() {
    assertEquals(0, new DiskReserve(dir, new FakeDisk(10000, 128, 100), 0, true).balance(0));
  }

  @ParameterizedTest
  @CsvSource({"1700,1500,false", "1550,1500,true", "1550,0,false", "1050,1500,false"})
  void aCopyEvictsOnlyIfItCrossesAThreshold(long free, long threshold, boolean evicts) {
    FakeDisk disk = new FakeDisk(10000, free, threshold);
    assertEquals(evicts, new DiskReserve(dir, disk, 100 << 20, false).copyWouldEvict());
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
    assertFalse(DiskReserve.mayBeEtcds(Path.of("/"), List.of(Path.of("/dev"))));
    assertTrue(DiskReserve.mayBeEtcds(Path.of("/dev"), List.of()));
    assertTrue(DiskReserve.mayBeEtcds(dir.resolve("new"), List.of(dir)));
  }
}
