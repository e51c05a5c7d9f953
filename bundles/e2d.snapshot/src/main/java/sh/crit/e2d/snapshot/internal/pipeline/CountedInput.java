package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Counts the bytes that are read. A read error is reported as a failure of the backup store, so
 * that it is not mistaken for damaged content.
 */
public final class CountedInput extends FilterInputStream {
  private final String name;
  private OutputStream copy = OutputStream.nullOutputStream();
  private long count;

  public CountedInput(InputStream in, String name) {
    super(in);
    this.name = name;
  }

  /** Also passes all subsequent bytes to a digest. */
  void copyTo(OutputStream digest) {
    copy = digest;
  }

  long count() {
    return count;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    try {
      int read = in.read(bytes, offset, length);
      copy.write(bytes, offset, Math.max(0, read));
      count += Math.max(0, read);
      return read;
    } catch (IOException e) {
      throw Failures.ofStore(e, name + " cannot be read", name);
    }
  }
}
