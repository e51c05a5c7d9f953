package sh.crit.e2d.crypto.internal.seal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.BackupKey;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/**
 * The header of an encrypted backup object: magic bytes, format version, chunk size, key ID, salt,
 * and a code that authenticates them. The encrypted chunks follow it.
 */
final class SealHeader {
  static final int KEY_ID_BYTES = BackupKey.ID_BYTES;
  static final int SALT_BYTES = 32;

  /** The maximum chunk size, so that no header can make a reader allocate too much memory. */
  static final int MAX_CHUNK_BYTES = 1 << 20;

  static final int MIN_CHUNK_BYTES = 16;

  /** The format version of the first releases, which authenticates chunks with HMAC. */
  static final int VERSION_HMAC = 1;

  private static final int NEWEST_VERSION = SealFormat.SEALED.newestVersion();

  private static final byte[] MAGIC = SealFormat.SEALED.magic();
  private static final int PLAIN_BYTES = MAGIC.length + 8 + KEY_ID_BYTES + SALT_BYTES;
  static final int BYTES = PLAIN_BYTES + Primitives.CODE_BYTES;

  private final int version;
  private final int chunkBytes;
  private final byte[] keyId;
  private final byte[] salt;

  /**
   * Creates a header.
   *
   * @param version the format version
   * @param chunkBytes the plaintext size of all chunks but the last
   * @param keyId the ID of the key
   * @param salt the salt from which this object's keys are derived
   */
  SealHeader(int version, int chunkBytes, byte[] keyId, byte[] salt) {
    this.version = version;
    this.chunkBytes = chunkBytes;
    this.keyId = keyId;
    this.salt = salt;
  }

  boolean isPadded() {
    return version == SealFormat.PADDED_VERSION;
  }

  int chunkBytes() {
    return chunkBytes;
  }

  /** The header without its authentication code. */
  private byte[] plain() {
    return ByteBuffer.allocate(PLAIN_BYTES)
        .put(MAGIC)
        .putInt(version)
        .putInt(chunkBytes)
        .put(keyId)
        .put(salt)
        .array();
  }

  /**
   * Returns the header's authentication code, which is also an input to every chunk's
   * authentication code.
   */
  byte[] code(ObjectKeys keys) {
    return keys.headerCode(plain());
  }

  byte[] encode(ObjectKeys keys) {
    return ByteBuffer.allocate(BYTES).put(plain()).put(code(keys)).array();
  }

  /** A verified header, the backup key that matches it, and the keys derived for its object. */
  record Opened(SealHeader header, BackupKey key, ObjectKeys keys) {}

  /** Reads a header, selects the key with its key ID, and checks its authentication code. */
  static Opened read(InputStream in, List<BackupKey> mine, String object) throws IOException {
    byte[] bytes = in.readNBytes(BYTES);
    if (bytes.length < BYTES) {
      throw UnusableObjectException.damaged(object, "is truncated: it ends within its header");
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    byte[] magic = take(buffer, MAGIC.length);
    int version = buffer.getInt();
    if (!Arrays.equals(magic, MAGIC) || version < VERSION_HMAC || version > NEWEST_VERSION) {
      throw new UnusableObjectException(
          ErrorCode.SNAPSHOT_UNSUPPORTED,
          object,
          "is encrypted in format version "
              + Integer.toUnsignedString(version)
              + ", but this e2d only reads versions up to "
              + NEWEST_VERSION
              + ": it is damaged or needs a newer e2d");
    }
    SealHeader header =
        new SealHeader(
            version, buffer.getInt(), take(buffer, KEY_ID_BYTES), take(buffer, SALT_BYTES));
    BackupKey key = header.key(mine, object);
    ObjectKeys keys = new ObjectKeys(key.secret(), header.salt, version);
    if (!MessageDigest.isEqual(take(buffer, Primitives.CODE_BYTES), header.code(keys))) {
      throw UnusableObjectException.damaged(object, "is damaged: its header was altered");
    }
    header.demandSize(object);
    return new Opened(header, key, keys);
  }

  private BackupKey key(List<BackupKey> mine, String object) throws UnusableObjectException {
    String wanted = HexFormat.of().formatHex(keyId);
    return mine.stream()
        .filter(key -> key.id().equals(wanted))
        .findFirst()
        .orElseThrow(
            () -> BackupKey.missing(object, wanted, mine.stream().map(BackupKey::id).toList()));
  }

  private void demandSize(String object) throws UnusableObjectException {
    if (chunkBytes < MIN_CHUNK_BYTES || chunkBytes > MAX_CHUNK_BYTES) {
      throw new UnusableObjectException(
          ErrorCode.SNAPSHOT_UNSUPPORTED,
          object,
          "has chunks of " + chunkBytes + " bytes; at most " + MAX_CHUNK_BYTES + " can be read");
    }
  }

  private static byte[] take(ByteBuffer from, int length) {
    byte[] bytes = new byte[length];
    from.get(bytes);
    return bytes;
  }
}
