package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Callable;
import java.util.zip.Checksum;

/**
 * A reusable buffer for a piece of the input and its compressed form. The thread that writes to the
 * stream fills the block, a worker thread compresses it, and the first thread writes the result.
 *
 * <p>The result ends on a byte boundary without ending the deflate stream, so that blocks which
 * were compressed separately can be concatenated.
 */
final class DeflateBlock implements Callable<DeflateBlock> {
  /** The size of a block's input: large enough to compress well, small enough for a small heap. */
  static final int BYTES = 256 << 10;

  /** The window of deflate: how far back it can refer. */
  static final int WINDOW = 32 << 10;

  /** How much an incompressible block may grow before it needs a larger array. */
  static final int SLACK = 1 << 10;

  private final BlockDeflater deflater;
  private final byte[] input = new byte[BYTES];
  private final byte[] window = new byte[WINDOW];
  private int filled;
  private int windowed;
  private int produced;

  DeflateBlock(int level) {
    this.deflater = new BlockDeflater(level);
  }

  /**
   * Resets this block to follow {@code before}, whose last bytes serve as the dictionary. Pass null
   * for the first block of a stream.
   */
  void begin(DeflateBlock before) {
    filled = 0;
    windowed = 0;
    if (before != null) {
      windowed = Math.min(WINDOW, before.filled);
      System.arraycopy(before.input, before.filled - windowed, window, 0, windowed);
    }
  }

  /** Copies as many bytes as fit, and returns their number. */
  int fill(byte[] bytes, int offset, int length) {
    int take = Math.min(length, BYTES - filled);
    System.arraycopy(bytes, offset, input, filled, take);
    filled += take;
    return take;
  }

  boolean isFull() {
    return filled == BYTES;
  }

  boolean isEmpty() {
    return filled == 0;
  }

  /** Adds the block's input to a checksum, and returns the size of the input. */
  int addTo(Checksum checksum) {
    checksum.update(input, 0, filled);
    return filled;
  }

  void writeResult(OutputStream to) throws IOException {
    to.write(deflater.output(), 0, produced);
  }

  @Override
  public DeflateBlock call() {
    produced = deflater.deflate(window, windowed, input, filled);
    return this;
  }

  /** Frees the compressor's memory. */
  void end() {
    deflater.close();
  }
}
