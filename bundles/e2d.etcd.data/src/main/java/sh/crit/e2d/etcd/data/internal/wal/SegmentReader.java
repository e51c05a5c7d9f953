package sh.crit.e2d.etcd.data.internal.wal;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import sh.crit.e2d.common.bbolt.CorruptDataException;

/**
 * Reads the records of one segment (file) of the write-ahead log. Each record is stored in a frame:
 * an 8-byte little-endian length, the record, and padding to a multiple of 8 bytes. The top byte of
 * the length gives the size of the padding.
 *
 * <p>Torn (half-written) records are distinguished from damaged ones as in etcd's own reader, with
 * one exception. If a length reaches beyond the file, some versions of etcd cut the log there
 * without a check. This reader treats the record as torn only if its header confirms that length.
 * Otherwise a damaged length in the middle of the log would be mistaken for the log's end.
 */
final class SegmentReader implements AutoCloseable {
  private static final int FRAME = Long.BYTES;

  /**
   * The sector size. Disks write whole sectors, so the part of a record that a crash left unwritten
   * reads as a sector of zeros.
   */
  private static final int SECTOR = 512;

  /** The maximum length of a record, far above any request that etcd accepts. */
  private static final int MAX_RECORD_LENGTH = 1 << 30;

  private static final int WINDOW = 1 << 16;

  private final Path path;
  private final FileChannel channel;
  private final RollingCrc crc;
  private final boolean last;
  private final long size;
  private final ByteBuffer window =
      ByteBuffer.allocate(WINDOW).order(ByteOrder.LITTLE_ENDIAN).limit(0);
  private long windowStart;
  private long position;

  /**
   * Opens a segment.
   *
   * @param path the segment's file
   * @param crc the running checksum, which continues from segment to segment
   * @param last whether this is the newest segment
   */
  SegmentReader(Path path, RollingCrc crc, boolean last) throws IOException {
    this.path = path;
    this.crc = crc;
    this.last = last;
    this.channel = FileChannel.open(path, StandardOpenOption.READ);
    this.size = channel.size();
  }

  /** Returns the next record, or the reason why there is none. */
  WalFrame next() throws IOException, CorruptDataException {
    if (position == size) {
      return new WalFrame.End(position);
    }
    if (size - position < FRAME) {
      return torn();
    }
    long frame = ByteBuffer.wrap(read(position, FRAME)).order(ByteOrder.LITTLE_ENDIAN).getLong();
    if (frame == 0) {
      return new WalFrame.End(position);
    }
    long length = frame & 0x00ff_ffff_ffff_ffffL;
    int padding = frame < 0 ? (int) (frame >>> 56) & 7 : 0;
    long space = size - position - FRAME;
    byte[] head = read(position + FRAME, (int) Math.min(RecordHeader.MAX, Math.min(length, space)));
    Optional<RecordHeader> header = RecordHeader.parse(head, length);
    if (length + padding > space) {
      return beyondTheFile(length, header, space);
    }
    if (header.isEmpty() || length > MAX_RECORD_LENGTH) {
      return tornOr(length + padding, "is not a record");
    }
    return record(header.get(), length, padding);
  }

  private WalFrame beyondTheFile(long length, Optional<RecordHeader> header, long space)
      throws CorruptDataException {
    if (header.isPresent() || space < RecordHeader.MAX) {
      return torn();
    }
    throw corrupt("claims " + length + " bytes, more than the file has");
  }

  private WalFrame record(RecordHeader header, long length, int padding)
      throws IOException, CorruptDataException {
    long offset = position;
    byte[] data = read(offset + FRAME + header.dataOffset(), (int) header.dataLength());
    if (header.type() == RecordHeader.CRC) {
      checkChain(header.crc());
    } else {
      int before = crc.value();
      crc.update(data);
      if (crc.value() != header.crc()) {
        crc.set(before);
        return tornOr(length + padding, "does not match its checksum");
      }
    }
    position += FRAME + length + padding;
    return new WalFrame.Content(offset, header.type(), data);
  }

  /**
   * Checks that a segment continues the running checksum. The oldest remaining segment may begin
   * with any value, because the segments before it were purged.
   */
  private void checkChain(int next) throws CorruptDataException {
    if (crc.value() != 0 && crc.value() != next) {
      throw corrupt("does not continue the checksum of the records before it");
    }
    crc.set(next);
  }

  private WalFrame tornOr(long length, String problem) throws IOException, CorruptDataException {
    if (last && hasZeroSector(position + FRAME, length)) {
      return torn();
    }
    throw corrupt(problem);
  }

  private WalFrame torn() throws CorruptDataException {
    if (!last) {
      throw corrupt("is incomplete, and later segments follow");
    }
    return new WalFrame.Torn(position);
  }

  private boolean hasZeroSector(long offset, long length) throws IOException {
    long end = offset + length;
    long at = offset;
    while (at < end) {
      int chunk = (int) Math.min(SECTOR - at % SECTOR, end - at);
      if (isZero(read(at, chunk))) {
        return true;
      }
      at += chunk;
    }
    return false;
  }

  private static boolean isZero(byte[] bytes) {
    for (byte b : bytes) {
      if (b != 0) {
        return false;
      }
    }
    return true;
  }

  private CorruptDataException corrupt(String problem) {
    return new CorruptDataException(path, "the record at offset " + position + " " + problem);
  }

  /** Reads bytes through a buffer. The caller must have checked that they are within the file. */
  private byte[] read(long offset, int length) throws IOException {
    byte[] bytes = new byte[length];
    if (length > WINDOW) {
      fill(ByteBuffer.wrap(bytes), offset, length);
      return bytes;
    }
    if (offset < windowStart || offset + length > windowStart + window.limit()) {
      window.clear();
      fill(window, offset, length);
      window.flip();
      windowStart = offset;
    }
    window.get((int) (offset - windowStart), bytes);
    return bytes;
  }

  private void fill(ByteBuffer target, long offset, int atLeast) throws IOException {
    while (target.position() < atLeast) {
      if (channel.read(target, offset + target.position()) < 0) {
        throw new EOFException(path + ": became shorter while it was read");
      }
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
