package sh.crit.e2d.keyspace.internal.past;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.files.Permissions;

/**
 * A temporary file on etcd's disk. It leaves etcd room, and it grows and shrinks in steps, because
 * etcd's writes would wait behind a gigabyte at once. One thread at a time may use it.
 */
final class ScratchFile extends OutputStream {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchFile.class);
  private static final String OPERATION = "past.scratch";
  private static final long STEP = 16 << 20;

  /** Left free for the next files of etcd's log, and for the growth of its database. */
  private static final long RESERVE = 256 << 20;

  private final Directory directory;
  private final Path path;

  /** Not a channel, which an interrupt would close. */
  private final RandomAccessFile file;

  private long size;
  private long synced;

  /** The place of such files, which holds nothing else. */
  record Directory(Path path, FreeSpace space) {

    /** Deletes what a killed process has left. */
    void clear() {
      try {
        FileTree.deleteGradually(path);
      } catch (IOException e) {
        LOG.warn("{} cannot be deleted: {}", path, FileErrors.reason(e));
      }
    }

    /** Creates a file that only its owner can read, if there is room for so many bytes. */
    ScratchFile named(long bytes) throws IOException {
      Files.createDirectories(path, Permissions.OWNER_DIRECTORY);
      requireRoom(bytes);
      return new ScratchFile(this);
    }

    /** Creates a file without a name. A small one is allowed on a disk that is nearly full. */
    ScratchFile unnamed() throws IOException {
      Files.createDirectories(path, Permissions.OWNER_DIRECTORY);
      ScratchFile file = new ScratchFile(this);
      Files.delete(file.path);
      return file;
    }

    private void requireRoom(long bytes) throws IOException {
      long free = space.at(path);
      if (free < bytes + RESERVE) {
        throw new IOException(
            "%s MiB more are needed and %s MiB are free, but %s MiB are kept for etcd"
                .formatted((bytes >> 20) + 1, free >> 20, RESERVE >> 20));
      }
    }

    E2dException failure(IOException e) {
      return Thread.currentThread().isInterrupted()
          ? new E2dException(
              ErrorCode.CANCELLED, OPERATION, "", "the reading of the history was cancelled", e)
          : new E2dException(
              ErrorCode.STORAGE_UNUSABLE,
              OPERATION,
              path.toString(),
              "the history cannot be unpacked in %s: %s; free some space, or ask another node"
                  .formatted(path, FileErrors.reason(e)),
              e);
    }
  }

  private ScratchFile(Directory directory) throws IOException {
    this.directory = directory;
    this.path = Files.createTempFile(directory.path(), "", ".tmp", Permissions.OWNER_FILE);
    this.file = new RandomAccessFile(path.toFile(), "rw");
  }

  Path path() {
    return path;
  }

  long size() {
    return size;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    seek(size);
    file.write(bytes, offset, length);
    size += length;
    if (size >= synced + STEP) {
      synced = size;
      file.getFD().sync();
      directory.requireRoom(STEP);
    }
  }

  /** Reads from a position on. The stream need not be closed, and several may be in use. */
  InputStream from(long start) {
    return new InputStream() {
      private long position = start;

      @Override
      public int read() throws IOException {
        seek(position++);
        return file.read();
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        seek(position);
        int read = file.read(bytes, offset, length);
        position += Math.max(0, read);
        return read;
      }
    };
  }

  private void seek(long position) throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
    file.seek(position);
  }

  /** Deletes the file. */
  @Override
  public void close() {
    try (file) {
      Files.deleteIfExists(path);
      for (size -= STEP; size > 0; size -= STEP) {
        file.setLength(size);
        file.getFD().sync();
      }
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted: {}", path, FileErrors.reason(e));
    }
  }
}
