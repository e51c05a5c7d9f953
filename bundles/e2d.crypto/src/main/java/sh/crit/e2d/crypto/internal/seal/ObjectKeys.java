package sh.crit.e2d.crypto.internal.seal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The keys for encrypting and authenticating one backup object. Each object has a random salt, so
 * that no two objects share a key and chunks cannot be swapped between them.
 */
final class ObjectKeys {
  private static final int KEY_BYTES = 32;
  private static final int IV_BYTES = 16;

  private final int version;
  private final byte[] cipher = new byte[KEY_BYTES];
  private final byte[] header = new byte[KEY_BYTES];
  private final byte[] chunk;
  private final byte[] iv;

  /**
   * Derives the keys.
   *
   * @param secret the secret that is derived from the CA key
   * @param salt the salt of the object
   * @param version the format version
   */
  ObjectKeys(byte[] secret, byte[] salt, int version) {
    this.version = version;
    boolean hmac = version == SealHeader.VERSION_HMAC;
    this.chunk = new byte[hmac ? KEY_BYTES : 0];
    this.iv = new byte[hmac ? IV_BYTES : 0];
    byte[] info = ("e2d sealed snapshot " + version).getBytes(StandardCharsets.US_ASCII);
    int length = 2 * KEY_BYTES + chunk.length + iv.length;
    ByteBuffer.wrap(Hkdf.derive(secret, salt, info, length))
        .get(cipher)
        .get(header)
        .get(chunk)
        .get(iv);
  }

  /** Returns the authentication code for the bytes of a header. */
  byte[] headerCode(byte[] plain) {
    return Primitives.hmacSha256(header).doFinal(plain);
  }

  /** Returns the chunk cipher for format versions 2 and 3, the ones that e2d writes. */
  GcmChunks gcmChunks(byte[] headerCode) {
    return new GcmChunks(cipher, headerCode);
  }

  /** Returns the chunk decrypter for the object's version. */
  Chunks chunks(byte[] headerCode) {
    return version == SealHeader.VERSION_HMAC
        ? new HmacChunks(cipher, iv, chunk, headerCode)
        : gcmChunks(headerCode);
  }
}
