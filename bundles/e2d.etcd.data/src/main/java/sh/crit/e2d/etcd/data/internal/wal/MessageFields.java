package sh.crit.e2d.etcd.data.internal.wal;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Decodes the protobuf messages in etcd's files, for which jetcd has no generated classes. A
 * missing field reads as zero or empty. A field with an unexpected wire type is an error, as it is
 * for etcd.
 */
public final class MessageFields {
  private final List<Field> fields = new ArrayList<>();

  private record Field(int id, int type, long number, ByteString content) {
    static final Field MISSING = new Field(0, 0, 0, ByteString.EMPTY);

    Field as(int expected) throws MalformedMessageException {
      if (type != expected) {
        throw new MalformedMessageException("field " + id + " is of another type");
      }
      return this;
    }
  }

  /** Parses a message without copying it, because requests can be large. */
  public MessageFields(byte[] message) throws MalformedMessageException {
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(message).newCodedInput();
    in.enableAliasing(true);
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        int id = WireFormat.getTagFieldNumber(tag);
        int type = WireFormat.getTagWireType(tag);
        fields.add(
            switch (type) {
              case WIRETYPE_VARINT -> new Field(id, type, in.readUInt64(), ByteString.EMPTY);
              case WIRETYPE_FIXED32 -> new Field(id, type, in.readFixed32(), ByteString.EMPTY);
              case WIRETYPE_FIXED64 -> new Field(id, type, in.readFixed64(), ByteString.EMPTY);
              case WIRETYPE_LENGTH_DELIMITED -> new Field(id, type, 0, in.readBytes());
              default -> throw new MalformedMessageException("field of unknown type " + type);
            });
      }
    } catch (IOException e) {
      // Do not rethrow the IOException: callers would treat it as a disk failure, but the cause is
      // bad data.
      throw new MalformedMessageException("a field is cut off or invalid");
    }
  }

  /** Whether the message has no other fields than these. */
  public boolean hasOnly(Set<Integer> ids) {
    return fields.stream().allMatch(field -> ids.contains(field.id()));
  }

  public long number(int id) throws MalformedMessageException {
    return last(id, WIRETYPE_VARINT).number();
  }

  public byte[] bytes(int id) throws MalformedMessageException {
    return last(id, WIRETYPE_LENGTH_DELIMITED).content().toByteArray();
  }

  public String text(int id) throws MalformedMessageException {
    return last(id, WIRETYPE_LENGTH_DELIMITED).content().toStringUtf8();
  }

  /** Returns all values of a repeated string or message field. */
  public List<ByteString> repeated(int id) throws MalformedMessageException {
    List<ByteString> values = new ArrayList<>();
    for (Field field : fields) {
      if (field.id() == id) {
        values.add(field.as(WIRETYPE_LENGTH_DELIMITED).content());
      }
    }
    return values;
  }

  private Field last(int id, int type) throws MalformedMessageException {
    for (int i = fields.size() - 1; i >= 0; i--) {
      if (fields.get(i).id() == id) {
        return fields.get(i).as(type);
      }
    }
    return Field.MISSING;
  }
}
