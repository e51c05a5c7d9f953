package sh.crit.e2d.keyspace.internal.controlplane;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.values.Fields;

/**
 * One key of an encryption provider of the Kubernetes API server.
 *
 * <p>A key fits a value if the decrypted bytes begin like a Kubernetes object. Authentication tags
 * are not checked, so that the first bytes of a value are enough. Damage is detected by the
 * backup's own checksum instead.
 */
final class ProviderKey {
  static final ProviderKey IDENTITY =
      new ProviderKey(EncryptionSamples.IDENTITY, "", "", new byte[0]);

  private static final int BLOCK = 16;
  private static final int GCM_NONCE = 12;
  private static final int BOX_NONCE = 24;
  private static final int BOX_KEY = 32;

  /** The start of an object in protobuf, JSON or CBOR. */
  private static final Pattern OBJECT =
      Pattern.compile("k8s\\x00|\\{\"[ -~]{10}|\\xd9\\xd9\\xf7[\\xa0-\\xbf]");

  private final String provider;
  private final String id;
  private final byte[] prefix;
  private final byte[] secret;

  ProviderKey(String provider, String version, String name, byte[] secret) {
    this.provider = provider;
    this.id = provider + ":" + version + ":" + name;
    this.prefix = ("k8s:enc:" + id + ":").getBytes(UTF_8);
    this.secret = secret.clone();
  }

  String id() {
    return id;
  }

  boolean isKms() {
    return provider.equals("kms");
  }

  boolean isValid() {
    return switch (provider) {
      case "aescbc", "aesgcm" -> Set.of(16, 24, 32).contains(secret.length);
      case "secretbox" -> secret.length == BOX_KEY;
      default -> true;
    };
  }

  /** Whether the API server would try this key on a value. */
  boolean appliesTo(Bytes value) {
    if (provider.equals(EncryptionSamples.IDENTITY)) {
      return Fields.encryptionKey(value).isEmpty();
    }
    return value.size() >= prefix.length
        && Arrays.equals(value.toArray(), 0, prefix.length, prefix, 0, prefix.length);
  }

  /** Decrypts a value or its first bytes. Returns nothing if this key does not fit. */
  Optional<Bytes> decrypt(Bytes value) {
    if (!appliesTo(value) || isKms()) {
      return Optional.empty();
    }
    if (provider.equals(EncryptionSamples.IDENTITY)) {
      return Optional.of(value);
    }
    byte[] data = Arrays.copyOfRange(value.toArray(), prefix.length, value.size());
    try {
      byte[] plain =
          switch (provider) {
            case "aescbc" -> cbc(data);
            case "aesgcm" -> gcm(data);
            default -> secretbox(data);
          };
      boolean fits = OBJECT.matcher(new String(plain, ISO_8859_1)).lookingAt();
      return fits ? Optional.of(Bytes.of(plain)) : Optional.empty();
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private byte[] cbc(byte[] data) throws GeneralSecurityException {
    byte[] plain =
        aes("AES/CBC/NoPadding", Arrays.copyOf(data, BLOCK))
            .doFinal(data, BLOCK, (data.length / BLOCK - 1) * BLOCK);
    int padding = plain.length == 0 ? 0 : plain[plain.length - 1] & 0xff;
    return padding > BLOCK ? plain : Arrays.copyOf(plain, plain.length - padding);
  }

  /** Decrypts GCM without checking the trailing tag: the rest is CTR mode, counting from 2. */
  private byte[] gcm(byte[] data) throws GeneralSecurityException {
    byte[] counter = Arrays.copyOf(Arrays.copyOf(data, GCM_NONCE), BLOCK);
    counter[BLOCK - 1] = 2;
    return aes("AES/CTR/NoPadding", counter)
        .doFinal(data, GCM_NONCE, data.length - GCM_NONCE - BLOCK);
  }

  private Cipher aes(String mode, byte[] iv) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(mode);
    cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(secret, "AES"), new IvParameterSpec(iv));
    return cipher;
  }

  /**
   * Decrypts a secretbox without checking its tag. Skips the tag, which precedes the ciphertext,
   * and the first 32 bytes of the key stream, which serve only as the tag's key.
   */
  private byte[] secretbox(byte[] data) {
    byte[] text = Arrays.copyOfRange(data, BOX_NONCE + BLOCK, data.length);
    XSalsa20Engine cipher = new XSalsa20Engine();
    cipher.init(false, new ParametersWithIV(new KeyParameter(secret), data, 0, BOX_NONCE));
    cipher.skip(BOX_KEY);
    cipher.processBytes(text, 0, text.length, text, 0);
    return text;
  }
}
