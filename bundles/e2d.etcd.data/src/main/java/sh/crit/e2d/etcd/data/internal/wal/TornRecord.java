package sh.crit.e2d.etcd.data.internal.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;

/**
 * A half-written record after the last complete record of a write-ahead log. etcd cuts it off at
 * startup. This class does so earlier, so that e2d can append another record. No etcd may be
 * running on the log.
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
   * Creates an instance without accessing the file.
   *
   * @param end the end of a log that has a half-written record
   */
  public TornRecord(LogEnd end) {
    if (!end.torn()) {
      throw new IllegalArgumentException(end.segment().file() + " ends with a whole record");
    }
    this.end = end;
  }

  /**
   * Returns the offset after the segment's last nonzero byte. It can be far beyond the half-written
   * record, because a disk may write later sectors before earlier ones.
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
   * Durably replaces everything after the last complete record with zeros.
   *
   * <p>The file is truncated and then extended to its previous length, rounded down to the frame
   * alignment, because truncation is atomic. A crash while overwriting could leave bytes that look
   * like corruption, or like a valid record.
   *
   * @throws IOException on failure; the log still ends at the same record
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
