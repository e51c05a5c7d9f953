package sh.crit.e2d.common.etcd;

/** etcd's space quota: the database size at which it accepts no more writes. */
public final class EtcdQuota {
  public static final String FLAG = "quota-backend-bytes";

  /** The quota that etcd uses without the flag, or if the flag is 0. */
  private static final long DEFAULT = 2L << 30;

  private EtcdQuota() {}

  /**
   * Returns the quota in bytes; {@link Long#MAX_VALUE} for none.
   *
   * @param value the flag's value; a non-numeric one counts as the default, because etcd itself
   *     rejects it
   */
  public static long of(String value) {
    long bytes = number(value);
    return bytes == 0 ? DEFAULT : bytes < 0 ? Long.MAX_VALUE : bytes;
  }

  /**
   * Returns the quota of an etcd with these flags, each as name=value. If the quota flag is
   * repeated, the last one wins.
   */
  public static long among(String... flags) {
    String value = "";
    for (String flag : flags) {
      if (flag.startsWith(FLAG + "=")) {
        value = flag.substring(FLAG.length() + 1);
      }
    }
    return of(value);
  }

  /** Parses a number as Go does, including hexadecimal, octal and underscores between digits. */
  private static long number(String value) {
    try {
      return Long.decode(value.replaceAll("(?<=[\\dA-Fa-f])_(?=[\\dA-Fa-f])", ""));
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
