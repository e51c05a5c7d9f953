package sh.crit.e2d.common.etcd;

/** The size of its database at which etcd accepts no more writes, as its flag sets it. */
public final class EtcdQuota {
  public static final String FLAG = "quota-backend-bytes";

  /** What etcd takes without the flag, and for 0. */
  private static final long DEFAULT = 2L << 30;

  private EtcdQuota() {}

  /**
   * In bytes; {@link Long#MAX_VALUE} for none.
   *
   * @param value of the flag; etcd itself refuses what is no number, which counts as its default
   */
  public static long of(String value) {
    long bytes = number(value);
    return bytes == 0 ? DEFAULT : bytes < 0 ? Long.MAX_VALUE : bytes;
  }

  /** The same for an etcd with these flags, each as name=value. The last one counts. */
  public static long among(String... flags) {
    String value = "";
    for (String flag : flags) {
      if (flag.startsWith(FLAG + "=")) {
        value = flag.substring(FLAG.length() + 1);
      }
    }
    return of(value);
  }

  /** Go also reads hexadecimal and octal numbers, and underscores between digits. */
  private static long number(String value) {
    try {
      return Long.decode(value.replaceAll("(?<=[\\dA-Fa-f])_(?=[\\dA-Fa-f])", ""));
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
