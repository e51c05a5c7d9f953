package sh.crit.e2d.internal.crypto;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** The formats of encrypted backups. */
public enum SealFormat {
  /** e2d's own format: each chunk is authenticated before it is used, and the key has an id. */
  SEALED("E2DSNAP\n", 2),
  /**
   * The format of the Go version of e2d: one authentication code at the end covers the whole
   * object.
   */
  E2D("ENCRYPTED:", 0);

  /** How many bytes at the beginning of an object identify its format. */
  public static final int HEAD_BYTES = 10;

  /** The version of {@link #SEALED} that {@link SnapshotCipher#sealPadded} writes. */
  public static final int PADDED_VERSION = 3;

  private final String magic;
  private final int version;

  SealFormat(String magic, int version) {
    this.magic = magic;
    this.version = version;
  }

  /** The format version used for objects without padding; 0 for a format without versions. */
  public int version() {
    return version;
  }

  /** The newest format version that e2d can read; 0 for a format without versions. */
  public int newestVersion() {
    return this == SEALED ? PADDED_VERSION : version;
  }

  /** The bytes that an object of this format begins with. */
  public byte[] magic() {
    return magic.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * The format of an object; empty if it is not encrypted or the format is unknown.
   *
   * @param head the object's first {@link #HEAD_BYTES} bytes, or all if there are fewer
   */
  public static Optional<SealFormat> of(byte[] head) {
    return Arrays.stream(values()).filter(format -> format.begins(head)).findFirst();
  }

  private boolean begins(byte[] head) {
    return new String(head, StandardCharsets.ISO_8859_1).startsWith(magic);
  }
}
