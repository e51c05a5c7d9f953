package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;

/**
 * Writes gzip at level 0, which does not compress. It avoids the threads and large buffers of
 * {@link GzipSink}, which would otherwise be allocated for each incremental backup.
 */
final class StoredGzipSink extends FinishingOutputStream {
  /**
   * The size of the header of an uncompressed deflate block: its type, its length, and the
   * complement of its length.
   */
  private static final int HEAD_BYTES = 5;

  private final OutputStream to;
  private final ByteBuffer block =
      ByteBuffer.allocate(64 << 10).order(ByteOrder.LITTLE_ENDIAN).position(HEAD_BYTES);
  private final CRC32 checksum = new CRC32();
  private long total;
  private boolean finished;

  StoredGzipSink(OutputStream to) throws IOException {
    this.to = to;
    GzipSink.writeHeader(to);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (finished) {
      throw new IOException("the backup is already complete");
    }
    checksum.update(bytes, offset, length);
    total += length;
    for (int done = 0; done < length; ) {
      if (!block.hasRemaining()) {
        writeBlock();
      }
      int part = Math.min(length - done, block.remaining());
      block.put(bytes, offset + done, part);
      done += part;
    }
  }

  private void writeBlock() throws IOException {
    int length = block.position() - HEAD_BYTES;
    block.position(1).putShort((short) length).putShort((short) ~length);
    to.write(block.array(), block.arrayOffset(), HEAD_BYTES + length);
  }

  @Override
  public void finish() throws IOException {
    if (!finished) {
      finished = true;
      writeBlock();
      GzipSink.writeEnd(to, checksum, total);
    }
  }

  @Override
  public void close() {
    finished = true;
  }
}
