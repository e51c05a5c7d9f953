package sh.crit.e2d.snapshot.internal.lease;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.files.ScratchFile;
import sh.crit.e2d.spi.etcd.Bytes;

/** Keys in a temporary file, because they may not fit the heap. One thread at a time. */
final class KeyFile implements AutoCloseable {
  private final ScratchFile file;
  private final DataOutputStream out;
  private long end;

  /** Reads one key after the other. */
  interface Cursor {
    byte[] next() throws IOException;
  }

  KeyFile(Path directory) throws IOException {
    Files.createDirectories(directory, Permissions.OWNER_DIRECTORY);
    file = new ScratchFile.Disk(DiskReserve.of(directory, 0), false).unnamed();
    out = new DataOutputStream(new BufferedOutputStream(file));
  }

  /** The position of the key that is added next. */
  long end() {
    return end;
  }

  /**
   * Appends a key.
   *
   * @throws UncheckedIOException if the disk has no room for it
   */
  void add(Bytes key) {
    try {
      out.writeInt(key.size());
      key.writeTo(out);
      end += Integer.BYTES + key.size();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Cursor from(long position) throws IOException {
    out.flush();
    DataInputStream in = new DataInputStream(new BufferedInputStream(file.from(position)));
    return () -> in.readNBytes(in.readInt());
  }

  @Override
  public void close() {
    file.close();
  }
}
