package sh.crit.e2d.etcd.data.internal.wal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Reads Raft snapshot files, each a protobuf message {@code Snapshot{1: crc, 2: data}}. */
public final class SnapshotFile {
  private static final int CRC_TAG = (1 << 3) | WireFormat.WIRETYPE_VARINT;
  private static final int DATA_TAG = (2 << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int CONTENT_TAG = (1 << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  private SnapshotFile() {}

  /** Returns the file name of a snapshot that the log records. */
  public static String name(LogSnapshot snapshot) {
    return String.format("%016x-%016x.snap", snapshot.term(), snapshot.index());
  }

  /**
   * Returns the file name that a database from the leader has until etcd moves it into place. The
   * leader sends the database together with a snapshot.
   */
  public static String databaseName(LogSnapshot snapshot) {
    return String.format("%016x.snap.db", snapshot.index());
  }

  /**
   * Whether a snapshot file is complete and matches its checksum. If not, etcd falls back to an
   * older snapshot.
   *
   * @throws IOException if the file cannot be read
   */
  public static boolean isValid(Path file) throws IOException {
    long size = Files.size(file);
    try (InputStream in = Files.newInputStream(file)) {
      CodedInputStream head = CodedInputStream.newInstance(in);
      if (head.readTag() != CRC_TAG) {
        return false;
      }
      int crc = head.readUInt32();
      return head.readTag() == DATA_TAG
          && head.readUInt64() == size - head.getTotalBytesRead()
          && crc == checksum(file, head.getTotalBytesRead());
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  /**
   * Opens a stream of the snapshot's content, which the caller must close. The file must be valid.
   * Its data field holds Raft's message {@code Snapshot{1: content, 2: metadata}}, and the stream
   * starts at the content field.
   */
  public static InputStream content(Path file) throws IOException {
    SeekableByteChannel channel = Files.newByteChannel(file);
    InputStream in = Channels.newInputStream(channel);
    try {
      CodedInputStream head = CodedInputStream.newInstance(in);
      for (int tag : new int[] {CRC_TAG, DATA_TAG, CONTENT_TAG}) {
        if (head.readTag() != tag) {
          in.close();
          return InputStream.nullInputStream();
        }
        head.readUInt64();
      }
      channel.position(head.getTotalBytesRead());
      return in;
    } catch (InvalidProtocolBufferException e) {
      in.close();
      return InputStream.nullInputStream();
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  private static int checksum(Path file, int from) throws IOException {
    CRC32C crc = new CRC32C();
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(from);
      try (CheckedInputStream checked = new CheckedInputStream(in, crc)) {
        checked.transferTo(OutputStream.nullOutputStream());
      }
    }
    return (int) crc.getValue();
  }
}
