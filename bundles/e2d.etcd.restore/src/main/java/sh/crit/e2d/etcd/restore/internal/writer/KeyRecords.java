package sh.crit.e2d.etcd.restore.internal.writer;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import sh.crit.e2d.etcd.data.internal.DatabaseReader;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * The format of the bucket {@code key}. A record's bbolt key, called its place here, consists of
 * the revision and the change's index within that revision. Its value is etcd's KeyValue message.
 */
final class KeyRecords {
  static final int KEY = 1;
  static final int CREATED = 2;
  static final int MODIFIED = 3;
  static final int VERSION = 4;
  static final int VALUE = 5;
  static final int LEASE = 6;

  private static final int PLACE = DatabaseReader.REVISION_BYTES;

  private KeyRecords() {}

  /**
   * The fields of a record that the key index needs. The key is empty in the placeholder record
   * that a revision bump adds.
   */
  @SuppressWarnings("ArrayRecordComponent") // Head instances are never compared.
  record Head(byte[] key, long created, long version, long lease) {}

  static byte[] place(long revision, long change, boolean deletion) {
    ByteBuffer place = ByteBuffer.allocate(deletion ? PLACE + 1 : PLACE);
    place.putLong(revision).put((byte) '_').putLong(change);
    if (deletion) {
      place.put((byte) 't');
    }
    return place.array();
  }

  static boolean isDeletion(int placeLength) {
    return placeLength == PLACE + 1;
  }

  static long revision(byte[] bytes, int at) {
    return ByteBuffer.wrap(bytes).getLong(at);
  }

  /** Parses a record from the arguments of an {@link EntrySink}; empty if its format is unknown. */
  static Optional<Head> parse(byte[] bytes, int at, int placeLength, int messageLength) {
    boolean fits = isDeletion(placeLength) ? bytes[at + PLACE] == 't' : placeLength == PLACE;
    if (!fits || bytes[at + Long.BYTES] != '_') {
      return Optional.empty();
    }
    try {
      return fields(CodedInputStream.newInstance(bytes, at + placeLength, messageLength));
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Returns the put that moves the key of a KeyValue message to the lease that replaces its own.
   */
  static Put moved(byte[] message, LongUnaryOperator heirs) throws IOException {
    Head head = fields(CodedInputStream.newInstance(message)).orElseThrow();
    byte[] value = {};
    CodedInputStream in = CodedInputStream.newInstance(message);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == VALUE) {
        value = in.readByteArray();
      } else {
        in.skipField(tag);
      }
    }
    return new Put(
        Bytes.of(head.key()),
        Bytes.of(value),
        heirs.applyAsLong(head.lease()),
        head.created(),
        head.version() + 1);
  }

  private static Optional<Head> fields(CodedInputStream in) throws IOException {
    byte[] key = {};
    long created = 0;
    long version = 0;
    long lease = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = WireFormat.getTagFieldNumber(tag);
      int type =
          field == KEY || field == VALUE
              ? WireFormat.WIRETYPE_LENGTH_DELIMITED
              : WireFormat.WIRETYPE_VARINT;
      if (field > LEASE || WireFormat.getTagWireType(tag) != type) {
        return Optional.empty();
      }
      switch (field) {
        case KEY -> key = in.readByteArray();
        case CREATED -> created = in.readInt64();
        case VERSION -> version = in.readInt64();
        case LEASE -> lease = in.readInt64();
        default -> in.skipField(tag);
      }
    }
    return Optional.of(new Head(key, created, version, lease));
  }
}
