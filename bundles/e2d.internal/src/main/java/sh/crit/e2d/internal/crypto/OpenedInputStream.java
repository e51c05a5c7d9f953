package sh.crit.e2d.internal.crypto;

import java.io.InputStream;

/** The decrypted content of an object in the backup store. Not thread-safe. */
public abstract class OpenedInputStream extends InputStream {
  /** The ID of the key that decrypts the object, as in {@link BackupKey#id}. */
  public abstract String keyId();

  /** Whether {@link SnapshotCipher#sealPadded} wrote the object. The stream omits the padding. */
  public boolean isPadded() {
    return false;
  }
}
