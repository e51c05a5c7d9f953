package sh.crit.e2d.db;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.ArgumentChecks;

/**
 * A secret for encrypting tables. {@link #toString} only returns its {@link #id}, so that no
 * message contains the secret. Immutable.
 */
public final class Secret {
  private static final int MIN_BYTES = 32;
  private static final int ID_BYTES = 6;
  private static final String HMAC = "HmacSHA256";

  /** Makes the derived keys differ from those of other applications with the same secret. */
  private static final byte[] SALT = "e2db".getBytes(StandardCharsets.US_ASCII);

  private final byte[] root;
  private final String id;

  private Secret(byte[] root) {
    this.root = root;
    this.id = HexFormat.of().formatHex(Arrays.copyOf(derive("id"), ID_BYTES));
  }

  /**
   * Creates a secret from at least 32 bytes that nobody can guess, for example from {@code openssl
   * rand -hex 32}.
   *
   * @throws E2dbException BAD_CONFIGURATION if it is shorter
   */
  public static Secret of(byte[] bytes) {
    ArgumentChecks.notNull(bytes, Reason.BAD_CONFIGURATION, "Secret", "32 bytes or more");
    if (bytes.length < MIN_BYTES) {
      throw new E2dbException(
          Reason.BAD_CONFIGURATION,
          "Secret",
          "of "
              + bytes.length
              + " bytes is too short; use "
              + MIN_BYTES
              + " or more that nobody can guess, for example from openssl rand -hex 32");
    }
    return new Secret(mac(SALT, bytes));
  }

  /**
   * Creates a secret from the UTF-8 bytes of a text, ignoring leading and trailing white space; see
   * {@link #of(byte[])}.
   */
  public static Secret of(String text) {
    ArgumentChecks.notNull(
        text, Reason.BAD_CONFIGURATION, "Secret", "a string of 32 characters or more");
    return of(text.strip().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Reads a secret from a text file; see {@link #of(String)}.
   *
   * @throws E2dbException BAD_CONFIGURATION if it cannot be read
   */
  public static Secret read(Path file) {
    ArgumentChecks.notNull(file, Reason.BAD_CONFIGURATION, "Secret", "the name of a file");
    try {
      // ISO 8859-1 preserves any bytes, so only the surrounding white space is removed.
      String text = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
      return of(text.strip().getBytes(StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new E2dbException(
          Reason.BAD_CONFIGURATION, "Secret", file + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static byte[] mac(byte[] key, byte[] text) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      return mac.doFinal(text);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has " + HMAC, e);
    }
  }

  /** Identifies the secret without revealing it: 12 hex digits. */
  public String id() {
    return id;
  }

  /**
   * Derives a key of 32 bytes for one purpose, with HKDF and SHA-256. Only e2db should call this,
   * because the returned key can decrypt the stored data.
   */
  public byte[] derive(String purpose) {
    return mac(root, (purpose + "\u0001").getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Secret secret && id.equals(secret.id);
  }

  @Override
  public int hashCode() {
    return id.hashCode();
  }

  @Override
  public String toString() {
    return "secret " + id;
  }
}
