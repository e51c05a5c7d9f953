package sh.crit.e2d.storage.s3.internal;

/**
 * The part sizes of a multipart upload. Some servers, such as Cloudflare's R2, require that all
 * parts but the last have the same size, and no server accepts more than 10,000 parts. So the first
 * 9,000 parts have the same size. The remaining parts grow, in case an object is far larger than
 * expected.
 *
 * @param size the size in bytes of each of the first 9,000 parts; a part is held in memory
 */
record PartSizes(int size) {
  static final int MAX_PARTS = 10_000;
  private static final int ALIKE = 9_000;
  private static final int DOUBLED_EACH = 100;
  private static final int LARGEST = 1 << 30;

  /**
   * Calculates the sizes.
   *
   * @param least the minimum part size in bytes; parts of 8 MiB suffice for an object of 70 GiB
   * @param expectedBytes the size of the object, 0 if unknown
   */
  static PartSizes of(int least, long expectedBytes) {
    long mebibyteOfEach = (long) ALIKE << 20;
    long mebibytes = (expectedBytes + mebibyteOfEach - 1) / mebibyteOfEach;
    return new PartSizes((int) Math.min(LARGEST, Math.max(least, mebibytes << 20)));
  }

  /**
   * Returns the size of a part.
   *
   * @param number the number of the part, starting at 1
   */
  int of(int number) {
    int doublings = number <= ALIKE ? 0 : (number - ALIKE - 1) / DOUBLED_EACH + 1;
    return (int) Math.min(LARGEST, (long) size << doublings);
  }
}
