package sh.crit.e2d.etcd.restore.internal.writer;

import java.io.IOException;
import java.nio.LongBuffer;
import sh.crit.e2d.common.files.TemporaryFile;

/** An array of numbers in a mapped file, so that the kernel decides how much of it is in memory. */
final class DiskArray implements AutoCloseable {
  /** Each mapping holds 2^27 longs, which is 1 GiB. */
  private static final int SHIFT = 27;

  private static final int MASK = (1 << SHIFT) - 1;

  private final TemporaryFile file;
  private final LongBuffer[] parts;

  DiskArray(WorkFiles files, long length) throws IOException {
    this(zeros(files, length));
  }

  /** Maps a file of big-endian numbers, and takes ownership of it. */
  DiskArray(TemporaryFile file) throws IOException {
    this.file = file;
    long length = file.size() / Long.BYTES;
    parts = new LongBuffer[(int) ((length + MASK) >> SHIFT)];
    for (int i = 0; i < parts.length; i++) {
      long first = (long) i << SHIFT;
      long bytes = Math.min(length - first, 1L << SHIFT) * Long.BYTES;
      parts[i] = file.map(first * Long.BYTES, bytes).asLongBuffer();
    }
  }

  /**
   * Creates a file of zeros. They are actually written, so that a full disk causes an exception
   * here and not a memory fault at a later access.
   */
  private static TemporaryFile zeros(WorkFiles files, long length) throws IOException {
    TemporaryFile file = files.unnamed();
    byte[] zeros = new byte[WorkFiles.BUFFER];
    for (long rest = length * Long.BYTES; rest > 0; rest -= zeros.length) {
      file.write(zeros, 0, (int) Math.min(rest, zeros.length));
    }
    return file;
  }

  long get(long index) {
    return parts[(int) (index >> SHIFT)].get((int) (index & MASK));
  }

  void set(long index, long value) {
    parts[(int) (index >> SHIFT)].put((int) (index & MASK), value);
  }

  @Override
  public void close() {
    file.close();
  }
}
