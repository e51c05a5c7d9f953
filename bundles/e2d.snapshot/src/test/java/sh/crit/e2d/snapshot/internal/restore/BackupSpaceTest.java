package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/** Unpacking a compressed backup of unknown size stops before etcd's disk is full. */
class BackupSpaceTest {
  private static final int MEBI = 1 << 20;
  private static final long DISK = 512L * MEBI;

  private long written;

  private final OutputStream disk =
      new OutputStream() {
        @Override
        public void write(int value) {
          written++;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
          written += length;
        }
      };

  private BackupSpace space(OptionalLong size) {
    return new BackupSpace(
        "b1",
        size,
        Path.of("to", "database"),
        2,
        new DiskReserve(Path.of("to"), any -> DISK - written, 0, true));
  }

  private static void fill(OutputStream sink) throws IOException {
    for (int i = 0; i < DISK / MEBI; i++) {
      sink.write(new byte[MEBI]);
    }
  }

  @Test
  void aBackupThatUnpacksToMoreThanTheFreeSpaceIsStopped() throws Exception {
    BackupSpace space = space(OptionalLong.empty());
    space.demand(MEBI, 0);

    UnusableObjectException full =
        assertThrows(UnusableObjectException.class, () -> fill(space.guarded(disk)));

    assertEquals(ErrorCode.STORAGE_UNUSABLE, full.error().code());
    assertTrue(
        full.getMessage().startsWith("not enough space to unpack backup b1"), full.getMessage());
    assertTrue(written * 3 < DISK, "with room for two copies of the data");
  }

  @Test
  void changesNeedSpaceToo() throws Exception {
    BackupSpace space = space(OptionalLong.of(DISK / 8));
    assertTrue(space.fits(MEBI, DISK / 16));
    assertThrows(E2dException.class, () -> space.demand(MEBI, DISK / 4));
    assertThrows(E2dException.class, () -> space.demandBeside(DISK / 3));
  }

  @Test
  void aDiskThatOthersFillMeanwhileStopsIt() throws Exception {
    BackupSpace space = space(OptionalLong.of(DISK / 8));
    space.demand(MEBI, 0);
    written = DISK - MEBI;

    assertThrows(UnusableObjectException.class, () -> space.guarded(disk).write(1));
  }
}
