package sh.crit.e2d.internal.crypto;

import java.util.HexFormat;
import java.util.List;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * The secret for encrypting backups, and an ID that reveals nothing about the secret. Both are
 * derived from a line of the key file or from a CA's private key.
 */
public final class BackupKey {
  public static final int ID_BYTES = 16;
  public static final int SECRET_BYTES = 32;

  /** The suffix of the message about a key that is wrong or missing. */
  public static final String REMEDY =
      "; add its key to snapshot.keyFile, or set caKey to the CA key of the cluster that wrote it";

  private final String id;
  private final byte[] secret;

  /**
   * Creates the key.
   *
   * @param id the ID of the key, which is derived independently of the secret
   * @param secret combined with a backup object's salt to derive the keys of that object
   */
  public BackupKey(byte[] id, byte[] secret) {
    this.id = HexFormat.of().formatHex(id);
    this.secret = secret.clone();
  }

  /** Returns the error for an object whose key is not among the configured ones. */
  public static UnusableObjectException missing(
      String object, String wanted, List<String> configured) {
    String but =
        switch (configured.size()) {
          case 0 -> "no key is configured";
          case 1 -> "the configured key is " + configured.getFirst();
          default -> "the configured keys are " + String.join(", ", configured);
        };
    return new UnusableObjectException(
        configured.isEmpty() ? ErrorCode.BAD_CONFIGURATION : ErrorCode.WRONG_KEY,
        object,
        "was encrypted with the key " + wanted + ", but " + but + REMEDY);
  }

  /** The ID, as 32 hexadecimal digits. */
  public String id() {
    return id;
  }

  /** Returns a copy of the secret. */
  public byte[] secret() {
    return secret.clone();
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "BackupKey " + id;
  }
}
