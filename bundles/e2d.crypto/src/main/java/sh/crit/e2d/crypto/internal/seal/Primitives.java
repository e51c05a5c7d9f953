package sh.crit.e2d.crypto.internal.seal;

import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The JDK's ciphers and MACs that the encrypted backup formats use. Each returned instance must be
 * used by one thread only.
 */
final class Primitives {
  /** The length of the authentication codes. */
  static final int CODE_BYTES = 32;

  private Primitives() {}

  /** AES-256 in counter mode, for encryption and decryption. */
  static Cipher aesCtr(byte[] key, byte[] iv) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new IvParameterSpec(iv));
      return cipher;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has AES in counter mode", e);
    }
  }

  /** Encrypts or decrypts a range of {@code from}, and writes it to the start of {@code to}. */
  static void apply(Cipher cipher, byte[] from, int at, int length, byte[] to) {
    try {
      if (cipher.update(from, at, length, to, 0) != length) {
        throw new IllegalStateException("the stream cipher returned too few bytes");
      }
    } catch (ShortBufferException e) {
      throw new IllegalStateException("a stream cipher returns as many bytes as it receives", e);
    }
  }

  /** HMAC-SHA-256. */
  static Mac hmacSha256(byte[] key) {
    return mac("HmacSHA256", key);
  }

  /** HMAC-SHA-512/256, for the format of the Go implementation of e2d. */
  static Mac hmacSha512(byte[] key) {
    return mac("HmacSHA512/256", key);
  }

  private static Mac mac(String algorithm, byte[] key) {
    try {
      Mac mac = Mac.getInstance(algorithm);
      mac.init(new SecretKeySpec(key, algorithm));
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has " + algorithm, e);
    }
  }
}
