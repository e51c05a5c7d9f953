package sh.crit.e2d.etcd.data.internal.wal;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Encodes the protobuf messages in etcd's files, for which jetcd has no generated classes. */
public final class MessageBuilder {
  private final ByteArrayOutputStream message = new ByteArrayOutputStream();
  private final CodedOutputStream out = CodedOutputStream.newInstance(message);

  public MessageBuilder number(int field, long value) throws IOException {
    out.writeUInt64(field, value);
    return this;
  }

  public MessageBuilder bytes(int field, byte[] value) throws IOException {
    out.writeByteArray(field, value);
    return this;
  }

  public byte[] build() throws IOException {
    out.flush();
    return message.toByteArray();
  }
}
