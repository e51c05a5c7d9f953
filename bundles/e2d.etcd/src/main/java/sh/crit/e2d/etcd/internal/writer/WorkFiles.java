package sh.crit.e2d.etcd.internal.writer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.files.Permissions;

/** The files of one writer. They spare the disk that an etcd may be using, and end together. */
final class WorkFiles implements AutoCloseable {
  /** The most that is read or written at once. It fits the processor's cache. */
  static final int BUFFER = 128 << 10;

  private static final Logger LOGGER = LoggerFactory.getLogger(WorkFiles.class);

  /** Left free on the disk, because etcd ends if it cannot make the next files of its log. */
  private static final long RESERVE = 128 << 20;

  /** After so many bytes, the free space is looked at, and a gentle writer waits for the disk. */
  private static final long STEP = 16 << 20;

  private final Path directory;
  private final FreeSpace space;
  private final boolean gentle;
  private final List<Handle> open = new ArrayList<>();
  private long waitedNanos;

  WorkFiles(Path directory, FreeSpace space, boolean gentle) {
    this.directory = directory;
    this.space = space;
    this.gentle = gentle;
  }

  private void spareDisk(RandomAccessFile file) throws IOException {
    long before = System.nanoTime();
    file.getFD().sync();
    waitedNanos += System.nanoTime() - before;
  }

  Duration waited() {
    return Duration.ofNanos(waitedNanos);
  }

  /** Creates a file without a name, of which not even a killed process leaves anything. */
  Handle unnamed() throws IOException {
    Path name = Files.createTempFile(directory, ".writer-", ".tmp");
    try {
      return opened(name);
    } finally {
      Files.delete(name);
    }
  }

  /** Creates a file, in place of one that a killed process may have left. */
  Handle named(Path name) throws IOException {
    Files.deleteIfExists(name);
    return opened(Files.createFile(name, Permissions.OWNER_FILE));
  }

  private Handle opened(Path name) throws IOException {
    Handle handle = new Handle(name.toAbsolutePath());
    open.add(handle);
    return handle;
  }

  static void stopIfInterrupted() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
  }

  @Override
  public void close() {
    List.copyOf(open).forEach(Handle::close);
  }

  /** An open file. It is not a channel, which an interrupt would close before it is emptied. */
  final class Handle extends OutputStream {
    private final Path name;
    private final RandomAccessFile file;
    private long size;
    private long nextLook = STEP;

    private Handle(Path name) throws IOException {
      this.name = name;
      this.file = new RandomAccessFile(name.toFile(), "rw");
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
      stopIfInterrupted();
      file.seek(size);
      file.write(bytes, offset, length);
      size += length;
      if (size >= nextLook) {
        nextLook = size + STEP;
        if (space.at(name.getParent()) < RESERVE + STEP) {
          throw new IOException(
              "no space left but the " + (RESERVE >> 20) + " MiB that etcd needs");
        }
        if (gentle) {
          spareDisk(file);
        }
      }
    }

    /** Reads exactly so many bytes. */
    void read(long position, byte[] bytes, int length) throws IOException {
      stopIfInterrupted();
      file.seek(position);
      file.readFully(bytes, 0, length);
    }

    /** Maps bytes that were written. They must not be touched after the file is closed. */
    ByteBuffer map(long position, long length) throws IOException {
      return file.getChannel().map(FileChannel.MapMode.READ_WRITE, position, length);
    }

    /** Replaces the beginning, and closes the file with its content. */
    void complete(byte[] beginning) throws IOException {
      file.seek(0);
      file.write(beginning);
      open.remove(this);
      file.close();
    }

    /** Empties the file, because a mapping would hold its space until it is collected. */
    @Override
    public void close() {
      if (!open.remove(this)) {
        return;
      }
      try (file) {
        // A disk that is told of a gigabyte of free blocks at once holds etcd's writes meanwhile.
        for (long rest = size - STEP; gentle && rest > 0; rest -= STEP) {
          file.setLength(rest);
          spareDisk(file);
        }
        file.setLength(0);
      } catch (IOException e) {
        LOGGER.debug("the space of {} is freed later", name, e);
      }
    }
  }
}
