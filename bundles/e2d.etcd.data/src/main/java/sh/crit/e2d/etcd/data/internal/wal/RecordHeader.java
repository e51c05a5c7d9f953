package sh.crit.e2d.etcd.data.internal.wal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Optional;

/**
 * The fields that precede the data in a write-ahead log record, which is the protobuf message
 * {@code Record{1: type, 2: crc, 3: data}}.
 *
 * @param type one of the record types below
 * @param crc the running checksum, including this record's data
 * @param dataOffset the number of bytes before the data
 * @param dataLength the number of bytes of data
 */
record RecordHeader(long type, int crc, int dataOffset, long dataLength) {
  static final long METADATA = 1;
  static final long ENTRY = 2;
  static final long STATE = 3;
  static final long CRC = 4;
  static final long SNAPSHOT = 5;

  /** The maximum header size in bytes: three tags, and varints for type, checksum and length. */
  static final int MAX = 3 + 10 + 5 + 10;

  private static final int TYPE_TAG = (1 << 3) | WireFormat.WIRETYPE_VARINT;
  private static final int CRC_TAG = (2 << 3) | WireFormat.WIRETYPE_VARINT;
  private static final int DATA_TAG = (3 << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  /**
   * Parses a record's header, without reading its data.
   *
   * @param head the first bytes of the record, {@link #MAX} of them if there are that many
   * @param length the length of the whole record, according to the length field before it
   * @return the header; empty if the bytes are not the start of a record of this length
   */
  static Optional<RecordHeader> parse(byte[] head, long length) {
    CodedInputStream in = CodedInputStream.newInstance(head);
    long type = 0;
    int crc = 0;
    try {
      while (in.getTotalBytesRead() < length) {
        int tag = in.readTag();
        switch (tag) {
          case TYPE_TAG -> type = in.readInt64();
          case CRC_TAG -> crc = in.readUInt32();
          case DATA_TAG -> {
            long size = in.readUInt64();
            int offset = in.getTotalBytesRead();
            return size == length - offset
                ? Optional.of(new RecordHeader(type, crc, offset, size))
                : Optional.empty();
          }
          default -> {
            return Optional.empty();
          }
        }
      }
    } catch (IOException e) {
      return Optional.empty();
    }
    return Optional.of(new RecordHeader(type, crc, (int) length, 0));
  }
}
