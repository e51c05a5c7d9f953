package sh.crit.e2d.snapshot.internal.incremental.chunk;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A byte buffer that grows in blocks, so that it never copies its content. Not thread-safe. */
public final class BlockBuffer extends OutputStream {
  private static final int BLOCK = 16 << 10;

  private final List<byte[]> blocks = new ArrayList<>();
  private int size;

  @Override
  public void write(int value) {
    current()[size % BLOCK] = (byte) value;
    size++;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    for (int done = 0; done < length; ) {
      int part = Math.min(length - done, BLOCK - size % BLOCK);
      System.arraycopy(bytes, offset + done, current(), size % BLOCK, part);
      size += part;
      done += part;
    }
  }

  private byte[] current() {
    if (size == capacity()) {
      blocks.add(new byte[BLOCK]);
    }
    return blocks.get(size / BLOCK);
  }

  public int capacity() {
    return blocks.size() * BLOCK;
  }

  /** Returns the content, which must be read before the buffer is changed. */
  public InputStream content() {
    List<InputStream> parts = new ArrayList<>();
    for (int at = 0; at < size; at += BLOCK) {
      parts.add(new ByteArrayInputStream(blocks.get(at / BLOCK), 0, Math.min(BLOCK, size - at)));
    }
    return new SequenceInputStream(Collections.enumeration(parts));
  }

  /** Empties the buffer, and keeps its memory. */
  public void reset() {
    size = 0;
  }

  /** Empties the buffer, and frees its memory. */
  public void release() {
    size = 0;
    blocks.clear();
  }
}
