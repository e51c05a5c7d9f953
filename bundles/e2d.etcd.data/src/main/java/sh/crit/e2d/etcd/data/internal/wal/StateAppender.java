package sh.crit.e2d.etcd.data.internal.wal;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;

/**
 * Appends a Raft hard state to a write-ahead log, overwriting the zeros with which etcd
 * preallocates a segment. etcd must not be running.
 *
 * <p>The record's length field is written last, after the rest is on disk, and until then readers
 * see no record. The field fits within one sector, so after a crash the log has either the whole
 * record or none of it.
 */
public final class StateAppender {
  private static final int LENGTH = Long.BYTES;
  private static final int WINDOW = 1 << 16;

  private final LogEnd end;
  private final byte[] frame;

  /**
   * Prepares the record without writing it.
   *
   * @param end the current end of the log
   * @param state the state to append
   */
  public StateAppender(LogEnd end, HardState state) throws IOException {
    this.end = end;
    RollingCrc crc = new RollingCrc();
    crc.set(end.crc());
    this.frame = frame(crc, RecordHeader.STATE, state.bytes());
  }

  /**
   * Prepares to append several encoded records instead of a state. A crash leaves all of them or
   * none.
   */
  StateAppender(LogEnd end, byte[] frames) {
    this.end = end;
    this.frame = frames;
  }

  /** Encodes a record with its length field and padding, and adds its data to the checksum. */
  static byte[] frame(RollingCrc crc, long type, byte[] data) throws IOException {
    crc.update(data);
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(message);
    out.writeInt64(1, type);
    out.writeUInt32(2, crc.value());
    out.writeByteArray(3, data);
    out.flush();
    byte[] record = message.toByteArray();
    int padding = Math.floorMod(-record.length, LENGTH);
    long length = record.length | (padding == 0 ? 0 : (0x80L | padding) << 56);
    return ByteBuffer.allocate(LENGTH + record.length + padding)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(length)
        .put(record)
        .array();
  }

  /**
   * Whether the log's end is followed only by zeros, or by remains of an earlier attempt to write
   * the same record. Anything else may be part of a record that etcd was writing.
   */
  public boolean isClear() throws IOException {
    try (FileChannel file = FileChannel.open(end.segment().file(), StandardOpenOption.READ)) {
      ByteBuffer window = ByteBuffer.allocate(WINDOW);
      long at = end.offset();
      while (file.read(window.clear(), at) > 0) {
        for (int i = 0; i < window.position(); i++) {
          byte found = window.get(i);
          if (found != 0 && !isOwn(at + i - end.offset(), found)) {
            return false;
          }
        }
        at += window.position();
      }
      return true;
    }
  }

  private boolean isOwn(long place, byte found) {
    return place < frame.length && frame[(int) place] == found;
  }

  /**
   * Writes the record and makes it durable.
   *
   * @throws IOException if writing failed; the log is then either unchanged or can be restored with
   *     {@link #undo}
   */
  public void append() throws IOException {
    try (FileChannel file = FileChannel.open(end.segment().file(), StandardOpenOption.WRITE)) {
      write(file, ByteBuffer.wrap(frame, LENGTH, frame.length - LENGTH), end.offset() + LENGTH);
      file.force(true);
      write(file, ByteBuffer.wrap(frame, 0, LENGTH), end.offset());
      file.force(true);
    }
  }

  /** Overwrites the record with zeros. */
  public void undo() throws IOException {
    try (FileChannel file = FileChannel.open(end.segment().file(), StandardOpenOption.WRITE)) {
      write(file, ByteBuffer.allocate(frame.length), end.offset());
      file.force(true);
    }
  }

  private static void write(FileChannel file, ByteBuffer bytes, long offset) throws IOException {
    long at = offset;
    while (bytes.hasRemaining()) {
      at += file.write(bytes, at);
    }
  }
}
