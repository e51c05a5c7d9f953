package sh.crit.e2d.snapshot.internal.codec;

import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.IOException;
import java.io.InputStream;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/** Reads one or several zstd frames. The library refuses windows of more than 128 MiB. */
final class ZstdSource extends UnpackedInputStream {
  private final ZstdInputStreamNoFinalizer frames;
  private final String object;

  ZstdSource(InputStream from, String object) throws IOException {
    this.frames = new ZstdInputStreamNoFinalizer(from);
    this.object = object;
  }

  @Override
  protected int next(byte[] bytes, int offset, int length) throws IOException {
    try {
      return frames.read(bytes, offset, length);
    } catch (ZstdIOException | ZstdException e) {
      throw UnusableObjectException.damaged(
          object, "is damaged or truncated: zstd says \"" + e.getMessage() + "\"");
    }
  }

  @Override
  protected void end() throws IOException {
    frames.close();
  }
}
