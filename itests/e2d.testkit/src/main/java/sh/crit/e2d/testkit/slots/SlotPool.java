package sh.crit.e2d.testkit.slots;

import com.sun.management.OperatingSystemMXBean;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.BitSet;
import org.awaitility.Awaitility;

/**
 * A semaphore that several JVMs share. Each seat is the lock of one byte of a file, so the seats of
 * a JVM that is killed become free by themselves.
 */
final class SlotPool {
  private static final long MEMORY_OF_A_SLOT = 1L << 30;

  private final Path file;
  private final int slots;

  SlotPool(Path file, int slots) {
    this.file = file;
    this.slots = slots;
  }

  /** The number of seats for which this machine has CPUs and memory. */
  static int slotsOfThisMachine() {
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    int byCpus = Runtime.getRuntime().availableProcessors() * Slots.CPU;
    return (int) Math.max(1, Math.min(byCpus, memory / MEMORY_OF_A_SLOT));
  }

  /**
   * Waits for that many seats, or for all if the space has fewer. A JVM may hold one such claim at
   * a time.
   *
   * @return what frees the seats when it is closed
   */
  Closeable take(int wanted) throws IOException {
    Files.createDirectories(file.getParent());
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    // Only one JVM collects seats at a time. Otherwise two could each hold half of what they need.
    FileLock turn = channel.lock(slots, 1, false);
    BitSet taken = new BitSet();
    int needed = Math.min(wanted, slots);
    Awaitility.await("room for a test")
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .forever()
        .until(() -> collect(channel, taken, needed));
    turn.release();
    return channel;
  }

  private boolean collect(FileChannel channel, BitSet taken, int needed) throws IOException {
    for (int slot = 0; slot < slots && taken.cardinality() < needed; slot++) {
      if (!taken.get(slot) && channel.tryLock(slot, 1, false) != null) {
        taken.set(slot);
      }
    }
    return taken.cardinality() == needed;
  }
}
