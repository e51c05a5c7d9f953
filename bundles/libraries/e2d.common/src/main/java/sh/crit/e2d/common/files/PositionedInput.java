package sh.crit.e2d.common.files;

import java.io.IOException;
import java.io.InputStream;

/** A stream with its own position, so that several streams can read one file independently. */
public final class PositionedInput extends InputStream {
  private final Source source;
  private long position;

  /** Reads at a position, and returns the number of bytes, or -1 at the end. */
  public interface Source {
    int read(long position, byte[] bytes, int offset, int length) throws IOException;
  }

  public PositionedInput(long start, Source source) {
    this.position = start;
    this.source = source;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count = source.read(position, bytes, offset, length);
    position += Math.max(count, 0);
    return count;
  }
}
