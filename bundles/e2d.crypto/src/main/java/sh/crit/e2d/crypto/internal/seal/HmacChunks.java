package sh.crit.e2d.crypto.internal.seal;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.Mac;

/**
 * Decrypts chunks in format version 1, which e2d reads but does not write. It uses AES-256 in
 * counter mode with HMAC-SHA-256.
 */
final class HmacChunks implements Chunks {
  private final byte[] headerCode;
  private final Cipher cipher;
  private final Mac mac;
  private long number;

  HmacChunks(byte[] cipherKey, byte[] iv, byte[] macKey, byte[] headerCode) {
    this.cipher = Primitives.aesCtr(cipherKey, iv);
    this.mac = Primitives.hmacSha256(macKey);
    this.headerCode = headerCode;
  }

  @Override
  public int codeBytes() {
    return Primitives.CODE_BYTES;
  }

  @Override
  public boolean open(byte[] chunk, int length, byte[] plain) {
    int end = WORD_BYTES + length;
    mac.update(headerCode);
    mac.update(ByteBuffer.allocate(Long.BYTES).putLong(number++).array());
    mac.update(chunk, 0, end);
    byte[] code = Arrays.copyOfRange(chunk, end, end + codeBytes());
    if (!MessageDigest.isEqual(code, mac.doFinal())) {
      return false;
    }
    Primitives.apply(cipher, chunk, WORD_BYTES, length, plain);
    return true;
  }
}
