package sh.crit.e2d.etcd.restore.internal.writer;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.bbolt.EntrySink;
import sh.crit.e2d.common.files.TemporaryFile;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Stores the changes after the backup in a temporary file, as records of the bucket {@code key}.
 * Each record is preceded by the lengths of its key and value. The bytes must match what etcd would
 * write, because etcd's hash covers them: fields are in order, and empty ones are omitted.
 */
final class NewRecords {
  private static final int LENGTHS = 2 * Integer.BYTES;

  private final TemporaryFile file;
  private final CodedOutputStream out;

  /** Writes keys and values to the output without copying them first. */
  private final OutputStream raw =
      new OutputStream() {
        @Override
        public void write(int value) throws IOException {
          out.writeRawByte(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          out.writeRawBytes(bytes, offset, length);
        }
      };

  NewRecords(WorkFiles files) throws IOException {
    file = files.unnamed();
    out = CodedOutputStream.newInstance(file, WorkFiles.BUFFER);
  }

  /** Adds the record of a change; {@code number} is the change's index within its revision. */
  void add(long revision, long number, Change change) throws IOException {
    byte[] place = KeyRecords.place(revision, number, change instanceof Delete);
    out.writeFixed32NoTag(place.length);
    out.writeFixed32NoTag(length(revision, change));
    out.writeRawBytes(place);
    write(KeyRecords.KEY, change.key());
    if (change instanceof Put put) {
      write(KeyRecords.CREATED, put.created());
      write(KeyRecords.MODIFIED, revision);
      write(KeyRecords.VERSION, put.version());
      write(KeyRecords.VALUE, put.value());
      write(KeyRecords.LEASE, put.lease());
    }
  }

  private static int length(long revision, Change change) {
    int key = size(change.key());
    return change instanceof Put put
        ? key
            + size(put.created())
            + size(revision)
            + size(put.version())
            + size(put.value())
            + size(put.lease())
        : key;
  }

  private static int size(Bytes bytes) {
    return size(bytes.size()) + bytes.size();
  }

  /** Returns the encoded size of a numeric field, including its tag of one byte. */
  private static int size(long number) {
    return number == 0 ? 0 : 1 + CodedOutputStream.computeInt64SizeNoTag(number);
  }

  private void write(int field, Bytes bytes) throws IOException {
    if (bytes.size() > 0) {
      out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(bytes.size());
      bytes.writeTo(raw);
    }
  }

  private void write(int field, long number) throws IOException {
    if (number != 0) {
      out.writeInt64(field, number);
    }
  }

  /** Returns the size of the records, which is a little less than they take in a database. */
  long bytes() {
    return file.size();
  }

  /** Passes all records to the sink, in the order in which they were added. */
  void passTo(EntrySink sink) throws IOException, CorruptDataException {
    out.flush();
    byte[] buffer = {};
    int wanted = WorkFiles.BUFFER;
    long position = 0;
    while (position < file.size()) {
      buffer = buffer.length < wanted ? new byte[wanted] : buffer;
      int filled = (int) Math.min(wanted, file.size() - position);
      file.read(position, buffer, filled);
      ByteBuffer lengths = ByteBuffer.wrap(buffer).order(ByteOrder.LITTLE_ENDIAN);
      int at = 0;
      wanted = WorkFiles.BUFFER;
      while (at + LENGTHS <= filled) {
        int place = lengths.getInt(at);
        int message = lengths.getInt(at + Integer.BYTES);
        int whole = LENGTHS + place + message;
        if (at + whole > filled) {
          // This record is only partly in the buffer, so the next read begins with it.
          wanted = Math.max(wanted, whole);
          break;
        }
        sink.take(buffer, at + LENGTHS, place, message);
        at += whole;
      }
      position += at;
    }
  }
}
