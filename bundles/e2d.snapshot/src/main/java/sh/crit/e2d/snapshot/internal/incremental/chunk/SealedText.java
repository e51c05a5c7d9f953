package sh.crit.e2d.snapshot.internal.incremental.chunk;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.snapshot.internal.pipeline.CountedInput;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.pipeline.Restore;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.Upload;

/**
 * A small text object in a store, which is encrypted if backups are encrypted.
 *
 * @param text the content; empty if the object is unencrypted although encryption is required
 */
public record SealedText(String text, boolean sealed) {
  private static final String OPERATION = "snapshot.note";
  private static final int LARGEST = 64 << 10;

  public static SealedText read(ChunkStore chunks, Store store, String object) throws E2dException {
    return open(chunks, store.url(object), download(store, object));
  }

  /** Returns the bytes as they are stored. */
  public static byte[] download(Store store, String object) throws E2dException {
    String url = store.url(object);
    try (InputStream stored = store.read(object, 0)) {
      return new CountedInput(stored, url).readNBytes(LARGEST);
    } catch (IOException e) {
      throw Failures.of(OPERATION, url, e);
    }
  }

  /** Returns the text of the bytes downloaded from a URL, decrypting them if necessary. */
  public static SealedText open(ChunkStore chunks, String url, byte[] bytes) throws E2dException {
    try {
      if (!SealFormat.of(bytes).equals(Optional.of(SealFormat.SEALED))) {
        return new SealedText(
            chunks.encrypted() ? "" : new String(bytes, StandardCharsets.UTF_8), false);
      }
      Path key = Restore.key(chunks.caKey(), url);
      try (InputStream in =
          chunks.cipher().open(SealFormat.SEALED, key, url, new ByteArrayInputStream(bytes))) {
        return new SealedText(new String(in.readAllBytes(), StandardCharsets.UTF_8), true);
      }
    } catch (IOException e) {
      throw Failures.of(OPERATION, url, e);
    }
  }

  /** Writes the text, encrypted if {@code sealed} is set or if this node encrypts backups. */
  public void write(ChunkStore chunks, Store store, String object, Condition condition)
      throws E2dException {
    String url = store.url(object);
    try (Upload upload = store.write(object)) {
      try (FinishingOutputStream out = chunks.seal(url, sealed, upload.stream())) {
        out.write(text.getBytes(StandardCharsets.UTF_8));
        out.finish();
      }
      upload.complete(condition);
    } catch (IOException e) {
      throw Failures.ofStore(OPERATION, url, "cannot be written", e);
    }
  }
}
