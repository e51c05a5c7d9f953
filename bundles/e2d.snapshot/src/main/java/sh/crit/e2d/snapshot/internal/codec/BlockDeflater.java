package sh.crit.e2d.snapshot.internal.codec;

import java.util.Arrays;
import java.util.zip.Deflater;

/**
 * Compresses pieces of a stream. Concatenated, the results form one deflate stream without its
 * final block. Not thread-safe. {@link #close()} frees native memory.
 */
final class BlockDeflater implements AutoCloseable {
  private final Deflater deflater;
  private final boolean matches;
  private byte[] output = new byte[DeflateBlock.BYTES + DeflateBlock.SLACK];

  /**
   * @param level the compression level, 0 to 9
   */
  BlockDeflater(int level) {
    this.deflater = new Deflater(level, true);
    this.matches = level > 0;
  }

  /**
   * Compresses a piece, independently of earlier calls. The result ends on a byte boundary.
   *
   * @param window the bytes right before the piece, to which the result may refer
   * @param windowed the number of bytes in the window, at most {@link DeflateBlock#WINDOW}
   * @param input the piece, starting at index 0
   * @param length the length of the piece, 0 to {@link DeflateBlock#BYTES}
   * @return the size of the result in {@link #output()}
   */
  int deflate(byte[] window, int windowed, byte[] input, int length) {
    deflater.reset();
    if (windowed > 0 && matches) {
      deflater.setDictionary(window, 0, windowed);
    }
    deflater.setInput(input, 0, length);
    int produced = 0;
    do {
      if (produced == output.length) {
        output = Arrays.copyOf(output, output.length + DeflateBlock.BYTES / 4);
      }
      produced += deflater.deflate(output, produced, output.length - produced, Deflater.SYNC_FLUSH);
      // Unused space in the output means that zlib has no more pending output.
    } while (produced == output.length);
    return produced;
  }

  /** Returns the last result, which is valid until the next call. */
  byte[] output() {
    return output;
  }

  @Override
  public void close() {
    deflater.end();
  }
}
