package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;

/**
 * Compresses with several threads. The output is a single gzip member (one header and one trailer),
 * so that a truncated file always lacks its trailer and is detected.
 *
 * <p>It uses the JDK's deflater, because libdeflate would make each block a separate gzip member.
 */
final class GzipSink extends FinishingOutputStream {
  /** More threads would compress faster than a store accepts the data, and fill a small heap. */
  private static final int MAX_THREADS = 8;

  private static final int BLOCKS_PER_THREAD = 2;
  private static final long END_SECONDS = 10;

  /** The gzip header: magic number, deflate, no flags, no time, no extra flags, unknown OS. */
  private static final byte[] HEADER = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, (byte) 0xff};

  private static final byte[] LAST_BLOCK = {3, 0};

  private final OutputStream to;
  private final int level;
  private final int maxBlocks;
  private final ExecutorService workers;
  private final List<DeflateBlock> blocks = new ArrayList<>();
  private final Deque<DeflateBlock> idle = new ArrayDeque<>();
  private final Deque<Future<DeflateBlock>> underWay = new ArrayDeque<>();
  private final CRC32 checksum = new CRC32();
  private DeflateBlock current;
  private long total;
  private boolean finished;

  /**
   * @param level the compression level, 0 to 9
   * @param cores how many threads may compress, up to {@link #MAX_THREADS}
   */
  GzipSink(OutputStream to, int level, int cores) throws IOException {
    this.to = to;
    this.level = level;
    int threads = Math.max(1, Math.min(cores, MAX_THREADS));
    this.maxBlocks = BLOCKS_PER_THREAD * threads + 1;
    writeHeader(to);
    this.workers = Executors.newFixedThreadPool(threads, DaemonThreads.named("e2d-gzip"));
    this.current = take();
    current.begin(null);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (finished) {
      throw new IOException("the backup is already complete");
    }
    for (int done = 0; done < length; ) {
      if (current.isFull()) {
        submit();
      }
      done += current.fill(bytes, offset + done, length - done);
    }
  }

  @Override
  public void finish() throws IOException {
    if (finished) {
      return;
    }
    finished = true;
    if (!current.isEmpty()) {
      hand(current);
    }
    while (!underWay.isEmpty()) {
      idle.add(writeOldestBlock());
    }
    writeEnd(to, checksum, total);
  }

  static void writeHeader(OutputStream to) throws IOException {
    to.write(HEADER);
  }

  /** Ends the deflate stream and the gzip member. */
  static void writeEnd(OutputStream to, CRC32 checksum, long total) throws IOException {
    to.write(LAST_BLOCK);
    to.write(
        ByteBuffer.allocate(2 * Integer.BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt((int) checksum.getValue())
            .putInt((int) total)
            .array());
    to.flush();
  }

  @Override
  public void close() {
    finished = true;
    workers.shutdownNow();
    try {
      // Wait for the workers, because a block's memory must not be freed while it is being
      // compressed. A block takes only milliseconds.
      if (workers.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
        blocks.forEach(DeflateBlock::end);
        blocks.clear();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void submit() throws IOException {
    DeflateBlock full = current;
    // Take the next block before submitting the full one. Otherwise take() could return the full
    // block, whose input the next block needs as its dictionary.
    DeflateBlock next = take();
    next.begin(full);
    hand(full);
    current = next;
  }

  private void hand(DeflateBlock block) {
    total += block.addTo(checksum);
    underWay.add(workers.submit(block));
  }

  private DeflateBlock take() throws IOException {
    while (!underWay.isEmpty() && underWay.peek().isDone()) {
      idle.add(writeOldestBlock());
    }
    if (!idle.isEmpty()) {
      return idle.remove();
    }
    if (blocks.size() < maxBlocks) {
      DeflateBlock block = new DeflateBlock(level);
      blocks.add(block);
      return block;
    }
    return writeOldestBlock();
  }

  /** Waits for the oldest block and writes its result. */
  private DeflateBlock writeOldestBlock() throws IOException {
    try {
      DeflateBlock block = underWay.remove().get();
      block.writeResult(to);
      return block;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException("interrupted").initCause(e);
    } catch (ExecutionException e) {
      throw new IOException("compression failed", e.getCause());
    }
  }
}
