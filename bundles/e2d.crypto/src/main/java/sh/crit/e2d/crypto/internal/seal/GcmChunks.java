package sh.crit.e2d.crypto.internal.seal;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts chunks in format versions 2 and 3. These use AES-256-GCM, which is ten
 * times as fast as hashing on CPUs without SHA instructions. The chunk's number is a safe nonce,
 * because each backup object has its own key.
 */
final class GcmChunks implements Chunks {
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;

  private final SecretKeySpec key;
  private final byte[] headerCode;
  private final Cipher cipher;
  private long number;

  GcmChunks(byte[] key, byte[] headerCode) {
    this.key = new SecretKeySpec(key, "AES");
    this.headerCode = headerCode;
    try {
      this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has AES-GCM", e);
    }
  }

  @Override
  public int codeBytes() {
    return TAG_BYTES;
  }

  /**
   * Encrypts the next chunk.
   *
   * @param chunk starts with the length word, and receives the encrypted bytes and the
   *     authentication code
   */
  void seal(byte[] plain, int length, byte[] chunk) {
    try {
      begin(Cipher.ENCRYPT_MODE, chunk);
      cipher.doFinal(plain, 0, length, chunk, WORD_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM cannot encrypt a chunk", e);
    }
  }

  @Override
  public boolean open(byte[] chunk, int length, byte[] plain) {
    try {
      begin(Cipher.DECRYPT_MODE, chunk);
      cipher.doFinal(chunk, WORD_BYTES, length + TAG_BYTES, plain, 0);
      return true;
    } catch (AEADBadTagException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM cannot decrypt a chunk", e);
    }
  }

  private void begin(int mode, byte[] chunk) throws GeneralSecurityException {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(0).putLong(number++).array();
    cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce));
    cipher.updateAAD(headerCode);
    cipher.updateAAD(chunk, 0, WORD_BYTES);
  }
}
