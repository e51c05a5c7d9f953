package sh.crit.e2d.snapshot.internal.make;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;

/**
 * A temporary file that one thread fills while another reads it. The file is unlinked when it is
 * opened, so nothing is left of it after a crash.
 */
final class Spool implements AutoCloseable {
  private static final int BLOCK = 256 << 10;

  /**
   * The free space is checked again after this many bytes, because other processes write to the
   * disk too.
   */
  private static final int CHECK = 32 * BLOCK;

  private final FileChannel file;
  private long written;
  private long read;
  private boolean whole;

  Spool(Path directory) throws IOException {
    file =
        FileChannel.open(
            Files.createTempFile(Files.createDirectories(directory), "snapshot-", ".db"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  /**
   * Copies the whole stream into the file. After a failure the caller must close the spool, so that
   * the reader fails too.
   */
  void fill(InputStream from, LongSupplier spare) throws IOException {
    byte[] block = new byte[BLOCK];
    int count;
    do {
      if (written % CHECK == 0 && spare.getAsLong() <= 0) {
        throw new IOException("the rest of that disk is kept for etcd");
      }
      count = from.readNBytes(block, 0, BLOCK);
      ByteBuffer rest = ByteBuffer.wrap(block, 0, count);
      while (rest.hasRemaining()) {
        file.write(rest);
      }
      wrote(count);
    } while (count == BLOCK);
  }

  private synchronized void wrote(int count) {
    written += count;
    whole = count < BLOCK;
    notifyAll();
  }

  synchronized long size() {
    return written;
  }

  /** Works like {@link InputStream#read(byte[], int, int)}. */
  int read(byte[] target, int offset, int length) throws IOException {
    awaitMore();
    int count = file.read(ByteBuffer.wrap(target, offset, length), read);
    read += Math.max(0, count);
    return count;
  }

  private synchronized void awaitMore() throws InterruptedIOException {
    try {
      while (read >= written && !whole && file.isOpen()) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  @Override
  public void close() throws IOException {
    try {
      file.close();
    } finally {
      synchronized (this) {
        notifyAll();
      }
    }
  }
}
