package sh.crit.e2d.snapshot.internal.incremental.chunk;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.OpenedInputStream;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.snapshot.internal.pipeline.CountedInput;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/**
 * A small text object in a store, which is encrypted if backups are encrypted.
 *
 * @param text the content; empty if the object is unencrypted although encryption is required
 * @param keyId the key that it was read with, or is to be written with; empty for the current key
 */
public record SealedText(String text, boolean sealed, Optional<String> keyId) {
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
            chunks.encrypted() ? "" : new String(bytes, StandardCharsets.UTF_8),
            false,
            Optional.empty());
      }
      try (OpenedInputStream in =
          chunks.keys().open(SealFormat.SEALED, url, new ByteArrayInputStream(bytes))) {
        return new SealedText(
            new String(in.readAllBytes(), StandardCharsets.UTF_8), true, Optional.of(in.keyId()));
      }
    } catch (IOException e) {
      throw Failures.of(OPERATION, url, e);
    }
  }

  /**
   * Encrypts an object again with the given key. Does nothing if the object is missing or
   * unencrypted, or if no configured key opens it.
   *
   * @throws E2dException PRECONDITION_FAILED if another node has written the object meanwhile
   */
  public static void changeKey(ChunkStore chunks, Store store, String object, String key)
      throws E2dException {
    Optional<StoredObject> stored = store.find(object);
    if (stored.isEmpty()) {
      return;
    }
    try {
      SealedText old = read(chunks, store, object);
      if (old.sealed() && !old.keyId().equals(Optional.of(key))) {
        new SealedText(old.text(), true, Optional.of(key))
            .write(chunks, store, object, Condition.unchanged(stored.get()));
      }
    } catch (E2dException e) {
      if (!Failures.isDamage(e) && !Failures.isAboutKey(e)) {
        throw e;
      }
    }
  }

  /** Writes the text, encrypted if {@code sealed} is set or if this node encrypts backups. */
  public void write(ChunkStore chunks, Store store, String object, Condition condition)
      throws E2dException {
    String url = store.url(object);
    try (Upload upload = store.write(object)) {
      try (FinishingOutputStream out = chunks.seal(url, sealed, keyId, upload.stream())) {
        out.write(text.getBytes(StandardCharsets.UTF_8));
        out.finish();
      }
      upload.complete(condition);
    } catch (IOException e) {
      throw Failures.ofStore(OPERATION, url, "cannot be written", e);
    }
  }
}
