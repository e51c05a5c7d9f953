package sh.crit.e2d.crypto.internal.seal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import sh.crit.e2d.internal.crypto.BackupKey;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.SealFormat;

/** Encrypts a backup in e2d's own format: a header, followed by authenticated chunks. */
public final class SealingStream extends FinishingOutputStream {
  private static final int CHUNK_BYTES = 64 << 10;

  private final OutputStream to;
  private final GcmChunks chunks;
  private final byte[] plain = new byte[CHUNK_BYTES];
  private final byte[] chunk;
  private final boolean padded;
  private long emitted;
  private int filled;
  private boolean finished;

  /**
   * Writes the header.
   *
   * @param salt a random salt, used for this stream only
   * @param padded whether to add {@link Padding}
   */
  public SealingStream(BackupKey key, byte[] salt, boolean padded, OutputStream to)
      throws IOException {
    this.to = to;
    this.padded = padded;
    this.filled = contentOffset();
    int version = padded ? SealFormat.PADDED_VERSION : SealFormat.SEALED.version();
    SealHeader header =
        new SealHeader(version, CHUNK_BYTES, HexFormat.of().parseHex(key.id()), salt);
    ObjectKeys keys = new ObjectKeys(key.secret(), salt, version);
    this.chunks = keys.gcmChunks(header.code(keys));
    this.chunk = new byte[Chunks.WORD_BYTES + CHUNK_BYTES + chunks.codeBytes()];
    to.write(header.encode(keys));
  }

  /** The length of a salt. */
  public static int saltBytes() {
    return SealHeader.SALT_BYTES;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (finished) {
      throw new IOException("the backup is already complete");
    }
    int from = offset;
    int end = offset + length;
    while (from < end) {
      // Write a full chunk only once more data follows, because the last chunk must be flagged as
      // such.
      if (filled == plain.length) {
        emit(CHUNK_BYTES, 0);
      }
      int take = Math.min(end - from, plain.length - filled);
      System.arraycopy(bytes, from, plain, filled, take);
      filled += take;
      from += take;
    }
  }

  @Override
  public void finish() throws IOException {
    if (!finished) {
      finished = true;
      long total = padded ? Padding.padded(emitted + filled) : emitted + filled;
      while (total - emitted > CHUNK_BYTES) {
        emit(CHUNK_BYTES, 0);
      }
      emit((int) (total - emitted), Chunks.LAST);
      to.flush();
    }
  }

  /** Neither closes the underlying stream nor writes the last chunk. */
  @Override
  public void close() {
    finished = true;
  }

  private int contentOffset() {
    return padded ? Padding.COUNT_BYTES : 0;
  }

  private void emit(int length, int flag) throws IOException {
    if (padded) {
      ByteBuffer.wrap(plain).putInt(filled - Padding.COUNT_BYTES);
      Arrays.fill(plain, filled, length, (byte) 0);
    }
    ByteBuffer.wrap(chunk).putInt(length | flag);
    chunks.seal(plain, length, chunk);
    to.write(chunk, 0, Chunks.WORD_BYTES + length + chunks.codeBytes());
    emitted += length;
    filled = contentOffset();
  }
}
