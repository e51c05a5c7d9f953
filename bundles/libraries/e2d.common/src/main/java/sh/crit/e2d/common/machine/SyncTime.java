package sh.crit.e2d.common.machine;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Measures how long it takes to write and sync a small block, as etcd does for each write. */
public final class SyncTime {
  private static final int BLOCK_BYTES = 4096;

  private SyncTime() {}

  /**
   * Measures a write to the first block of a file. The call has no timeout.
   *
   * @param file the file, which is created if it is missing; its directory must exist, and the
   *     caller must delete the file
   */
  public static Duration measure(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE, NOFOLLOW_LINKS)) {
      return measure(channel);
    }
  }

  /** Measures a write at the current position of an open file. */
  public static Duration measure(FileChannel channel) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    // Write a random value, because some file systems skip a block of zeros, or an unchanged block.
    block.putLong(0, ThreadLocalRandom.current().nextLong());

    long start = System.nanoTime();
    long waited = waitedForCpu();
    while (block.hasRemaining()) {
      channel.write(block);
    }
    channel.force(false);
    waited = waitedForCpu() - waited;
    return Duration.ofNanos(Math.max(1, System.nanoTime() - start - Math.max(0, waited)));
  }

  /**
   * Returns how long this thread has waited for a CPU, so that a busy CPU does not look like a slow
   * disk.
   */
  private static long waitedForCpu() {
    return KernelFile.read(Path.of("/proc/thread-self/schedstat")).secondNumber().orElse(0);
  }
}
