package sh.crit.e2d.crypto.internal.seal;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * The secret for encrypting backups, and an ID that reveals nothing about the secret. Both are
 * derived from a CA's private key.
 */
public final class SealingKey {
  public static final int ID_BYTES = SealHeader.KEY_ID_BYTES;
  public static final int SECRET_BYTES = 32;

  private final byte[] id;
  private final byte[] secret;

  /**
   * Creates the key.
   *
   * @param id the ID of the key, which is derived independently of the secret
   * @param secret combined with a backup object's salt to derive the keys of that object
   */
  public SealingKey(byte[] id, byte[] secret) {
    this.id = id.clone();
    this.secret = secret.clone();
  }

  /** The id in hexadecimal digits. */
  public String name() {
    return HexFormat.of().formatHex(id);
  }

  byte[] id() {
    return id.clone();
  }

  boolean isNamed(byte[] name) {
    return Arrays.equals(id, name);
  }

  ObjectKeys keysOf(byte[] salt, int version) {
    return new ObjectKeys(secret, salt, version);
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "SealingKey " + name();
  }
}
