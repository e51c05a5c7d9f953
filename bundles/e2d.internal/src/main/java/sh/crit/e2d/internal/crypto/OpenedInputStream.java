package sh.crit.e2d.internal.crypto;

import java.io.InputStream;

/** The decrypted content of an object. One thread at a time. */
public abstract class OpenedInputStream extends InputStream {
  /** The id of the key that opens it, as in {@link SnapshotCipher#keyIds}. */
  public abstract String keyId();

  /** Whether {@link SnapshotCipher#sealPadded} wrote the object. The stream omits the padding. */
  public boolean isPadded() {
    return false;
  }
}
