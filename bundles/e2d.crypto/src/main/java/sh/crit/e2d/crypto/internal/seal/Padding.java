package sh.crit.e2d.crypto.internal.seal;

/**
 * The padding of version 3. The plaintext of each chunk begins with the number of content bytes,
 * and zeros fill the rest.
 *
 * <p>With snapshot.compressEncrypted, a patient attacker who can write to etcd can grow an object
 * to the boundary between two padded sizes, and then learns the answer to one guess from each
 * object. Anyone who can see the store also learns roughly how well the data compresses.
 *
 * <p>Padded objects have their own format version, so that an older e2d reports them as newer and
 * not as damaged.
 */
final class Padding {
  static final int COUNT_BYTES = Integer.BYTES;

  /** The minimum padded size. Padmé alone would round small sizes by only a few bytes. */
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
