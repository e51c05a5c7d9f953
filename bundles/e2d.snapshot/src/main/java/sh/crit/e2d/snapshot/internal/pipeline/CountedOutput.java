package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Counts the bytes that are written. A write error is reported as a failure of the store, to
 * distinguish it from other errors. Never closes the underlying stream.
 */
public final class CountedOutput extends FilterOutputStream {
  private final String name;
  private final OutputStream copy;
  private long count;

  public CountedOutput(OutputStream out, String name) {
    this(out, name, nullOutputStream());
  }

  CountedOutput(OutputStream out, String name, OutputStream copy) {
    super(out);
    this.copy = copy;
    this.name = name;
  }

  long count() {
    return count;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      copy.write(bytes, offset, length);
      out.write(bytes, offset, length);
      count += length;
    } catch (IOException e) {
      throw Failures.ofStore(e, name + " cannot be written", name);
    }
  }

  @Override
  public void flush() throws IOException {
    try {
      out.flush();
    } catch (IOException e) {
      throw Failures.ofStore(e, name + " cannot be written", name);
    }
  }
}
