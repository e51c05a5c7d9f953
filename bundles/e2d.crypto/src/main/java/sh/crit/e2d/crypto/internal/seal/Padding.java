package sh.crit.e2d.crypto.internal.seal;

/**
 * The padding in format version 3, which blurs the size of compressed backups. The plaintext of
 * each chunk consists of the number of content bytes, the content, and zeros.
 *
 * <p>Some information still leaks with snapshot.compressEncrypted. A patient attacker who can write
 * to etcd can grow a backup to the boundary between two padded sizes. The size of each backup then
 * confirms or refutes one guess about its content. Anyone who can see the backup store also learns
 * roughly how well the data compresses.
 *
 * <p>Padded backups have their own format version, so that an older e2d reports them as too new and
 * not as damaged.
 */
final class Padding {
  static final int COUNT_BYTES = Integer.BYTES;

  /** The minimum padded size. The Padmé scheme alone would add only a few bytes to small sizes. */
  private static final long FLOOR = 4096;

  private Padding() {}

  /**
   * Rounds a size up with the Padmé scheme: written as a floating-point number, the result has no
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
