package sh.crit.e2d.crypto.internal.seal;

/**
 * Decrypts the chunks of one backup object in order. A chunk consists of a length word (whose top
 * bit is set in the last chunk), the encrypted bytes, and an authentication code.
 *
 * <p>The code covers the length word, the encrypted bytes, the object's header and the chunk's
 * position. It thus detects chunks that are modified, moved, repeated, missing or from another
 * object.
 */
interface Chunks {
  int WORD_BYTES = Integer.BYTES;

  int LAST = Integer.MIN_VALUE;

  /** The length of the authentication code. */
  int codeBytes();

  /**
   * Decrypts the next chunk.
   *
   * @param chunk the length word, the encrypted bytes and the authentication code
   * @param length the number of encrypted bytes
   * @param plain receives the decrypted bytes; must not be used if this returns false
   * @return whether the chunk is authentic
   */
  boolean open(byte[] chunk, int length, byte[] plain);
}
