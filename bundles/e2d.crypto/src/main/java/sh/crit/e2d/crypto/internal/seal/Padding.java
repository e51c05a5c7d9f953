package sh.crit.e2d.crypto.internal.seal;

/**
 * The padding of version 3. The plaintext of each chunk begins with the number of its bytes that
 * are content, and zeros fill the rest.
 *
 * <p>With snapshot.compressEncrypted, a patient writer can fill an object up to the edge between
 * two padded sizes, and then learns one answer from each object. Everybody who sees the store also
 * learns roughly how well the data compresses.
 *
 * <p>It has its own version of the format, so that an earlier e2d takes such an object for a newer
 * one, and not for a damaged one.
 */
final class Padding {
  static final int COUNT_BYTES = Integer.BYTES;

  /** Padmé alone would round small sizes by only a few bytes. */
  private static final long FLOOR = 4096;

  private Padding() {}

  /**
   * Rounds a size up by the scheme Padmé: written as a floating-point number, the result has no
   * more bits in its mantissa than in its exponent.
   */
  static long padded(long size) {
    long least = Math.max(size, FLOOR);
    int exponent = log2(least);
    long mask = (1L << (exponent - log2(exponent) - 1)) - 1;
    return (least + mask) & ~mask;
  }

  private static int log2(long number) {
    return Long.SIZE - 1 - Long.numberOfLeadingZeros(number);
  }
}
