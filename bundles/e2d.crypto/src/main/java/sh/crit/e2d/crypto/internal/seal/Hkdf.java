package sh.crit.e2d.crypto.internal.seal;

import java.security.GeneralSecurityException;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;

/** The key derivation function HKDF (RFC 5869) with SHA-256. */
public final class Hkdf {
  private Hkdf() {}

  /**
   * Derives a secret.
   *
   * @param secret the input key material
   * @param salt must not be empty
   * @param info the purpose of the result
   * @param length the length of the result in bytes, from 1 to 255 × 32
   */
  public static byte[] derive(byte[] secret, byte[] salt, byte[] info, int length) {
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(
              HKDFParameterSpec.ofExtract().addIKM(secret).addSalt(salt).thenExpand(info, length));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java cannot derive keys with HKDF-SHA256", e);
    }
  }
}
