package sh.crit.e2d.keyspace.internal.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.values.Fields;

/** Decrypts the CAs and keys that k3s and RKE2 store in etcd. */
final class RancherBootstrap {
  private static final int HASH_DIGITS = 12;
  private static final int NONCE_BYTES = 12;
  private static final int ITERATIONS = 4096;

  private RancherBootstrap() {}

  /**
   * Decrypts the bootstrap data (the CAs and keys); empty if the server token does not match.
   *
   * @param token the server token as {@code K10HASH::USER:PASSWORD}, or only its password
   */
  static Optional<Fields> open(Map<String, Bytes> stored, String token) {
    String password = token.strip().replaceFirst("^K10([0-9a-f]*::)?[^:]*:", "");
    Bytes value =
        stored.get("/bootstrap/" + Sha256.of(password.getBytes(UTF_8)).substring(0, HASH_DIGITS));
    if (value == null) {
      return Optional.empty();
    }
    String[] saltAndData = new String(value.toArray(), UTF_8).split(":", 2);
    byte[] data = EncryptionProviders.base64(saltAndData[saltAndData.length - 1]);
    try {
      PBEKeySpec spec =
          new PBEKeySpec(password.toCharArray(), saltAndData[0].getBytes(UTF_8), ITERATIONS, 256);
      byte[] key =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA1").generateSecret(spec).getEncoded();
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          Cipher.DECRYPT_MODE,
          new SecretKeySpec(key, "AES"),
          new GCMParameterSpec(128, data, 0, NONCE_BYTES));
      return Optional.of(
          Fields.of(Bytes.of(cipher.doFinal(data, NONCE_BYTES, data.length - NONCE_BYTES))));
    } catch (GeneralSecurityException | RuntimeException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the encryption configuration that the {@code secrets-encryption} option generates;
   * empty if that option is off.
   */
  static Optional<EncryptionProviders> providers(Fields bootstrap) {
    return Optional.of(EncryptionProviders.base64(bootstrap.text("EncryptionConfig.Content")))
        .filter(file -> file.length > 0)
        .map(file -> new EncryptionProviders("the bootstrap data in etcd", file));
  }
}
