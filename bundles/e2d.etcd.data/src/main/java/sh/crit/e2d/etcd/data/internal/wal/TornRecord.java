package sh.crit.e2d.etcd.data.internal.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;

/**
 * A half-written record after the last complete one of a log. etcd truncates the segment there at
 * startup. This class does so earlier, so that another record can be appended. No etcd may run on
 * the log.
 */
public final class TornRecord {
  private static final int WINDOW = 1 << 16;

  /**
   * Frame sizes are a multiple of this. A shorter remainder at the end of a file is read as a
   * half-written frame.
   */
  private static final int ALIGNMENT = Long.BYTES;

  private final LogEnd end;

  /**
   * Reads and writes nothing yet.
   *
   * @param end of a log with a half-written record
   */
  public TornRecord(LogEnd end) {
    if (!end.torn()) {
      throw new IllegalArgumentException(end.segment().file() + " ends with a whole record");
    }
    this.end = end;
  }

  /**
   * Returns the offset after the last byte that is not zero. That can be far beyond the
   * half-written record, because a disk may have written later sectors and not those between.
   */
  public long used() throws IOException {
    try (FileChannel file = FileChannel.open(end.segment().file(), StandardOpenOption.READ)) {
      ByteBuffer window = ByteBuffer.allocate(WINDOW);
      long used = end.offset();
      long at = end.offset();
      while (file.read(window.clear(), at) > 0) {
        for (int i = 0; i < window.position(); i++) {
          if (window.get(i) != 0) {
            used = at + i + 1;
          }
        }
        at += window.position();
      }
      return used;
    }
  }

  /**
   * Replaces everything after the last complete record by zeros, durably.
   *
   * <p>The file is truncated and extended to its previous length (to whole frames) instead of
   * overwritten, because truncation is atomic. A crash while overwriting could leave remains that
   * read as damage instead of as a half-written record, or that look like a record.
   *
   * @throws IOException if that failed; the log ends at the same record as before
   */
  public void cut() throws IOException {
    try (FileChannel file = FileChannel.open(end.segment().file(), StandardOpenOption.WRITE)) {
      long size = file.size() / ALIGNMENT * ALIGNMENT;
      file.truncate(end.offset());
      file.force(true);
      if (size > end.offset()) {
        file.write(ByteBuffer.allocate(1), size - 1);
      }
      file.force(true);
    }
  }
}
