package sh.crit.e2d.crypto.internal.seal;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import javax.crypto.Cipher;
import javax.crypto.Mac;

/**
 * Reads the encrypted format of the Go implementation of e2d. The only authentication code is at
 * the end, so the data is authentic only if the stream ends without an exception. The last buffer
 * of data is returned only after the authentication code has been checked.
 */
public final class E2dOpeningStream extends CheckedStream {
  private static final int BUFFER_BYTES = 64 << 10;

  private final InputStream sealed;
  private final Cipher cipher;
  private final Mac mac;
  private final byte[] encrypted = new byte[BUFFER_BYTES];
  private final byte[] plain = new byte[BUFFER_BYTES];
  private final String keyId;
  private long left;
  private boolean verified;

  /**
   * Reads the header.
   *
   * @param key the 32-byte encryption key
   * @param keyId the ID of the key
   */
  public E2dOpeningStream(byte[] key, String keyId, String object, InputStream sealed)
      throws IOException {
    super(object);
    this.keyId = keyId;
    this.sealed = sealed;
    this.left = E2dFormat.readSize(sealed, object);
    byte[] iv = sealed.readNBytes(E2dFormat.IV_BYTES);
    if (iv.length < E2dFormat.IV_BYTES) {
      throw damaged("is truncated: it ends within its header");
    }
    this.cipher = Primitives.aesCtr(key, iv);
    this.mac = Primitives.hmacSha512(key);
  }

  @Override
  public String keyId() {
    return keyId;
  }

  @Override
  boolean advance() throws IOException {
    if (verified) {
      return false;
    }
    int want = (int) Math.min(BUFFER_BYTES, left);
    if (sealed.readNBytes(encrypted, 0, want) < want) {
      throw damaged("is truncated: it lacks some of the remaining " + left + " bytes");
    }
    Primitives.apply(cipher, encrypted, 0, want, plain);
    mac.update(plain, 0, want);
    left -= want;
    if (left == 0) {
      verify();
    }
    offer(plain, 0, want);
    return true;
  }

  private void verify() throws IOException {
    byte[] code = sealed.readNBytes(Primitives.CODE_BYTES);
    if (code.length < Primitives.CODE_BYTES) {
      throw damaged("is truncated: it ends before its authentication code");
    }
    if (!MessageDigest.isEqual(code, mac.doFinal())) {
      throw otherKeyOrDamaged();
    }
    if (sealed.read() >= 0) {
      throw damaged("is damaged: it has data after its end");
    }
    verified = true;
  }
}
