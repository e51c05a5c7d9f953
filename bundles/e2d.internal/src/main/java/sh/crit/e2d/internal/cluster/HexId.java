package sh.crit.e2d.internal.cluster;

/** Formats and parses etcd's 64-bit IDs in the form that etcd's data tools print. */
public final class HexId {
  private HexId() {}

  /** Lower-case hexadecimal without leading zeros, the value taken as unsigned. */
  public static String format(long id) {
    return Long.toHexString(id);
  }

  /**
   * Parses the result of {@link #format}.
   *
   * @throws NumberFormatException if the text is not an unsigned 64-bit hexadecimal number
   */
  public static long parse(String text) {
    return Long.parseUnsignedLong(text, 16);
  }
}
