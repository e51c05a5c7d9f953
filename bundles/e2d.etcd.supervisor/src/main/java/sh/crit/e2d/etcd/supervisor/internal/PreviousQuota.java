package sh.crit.e2d.etcd.supervisor.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.common.etcd.EtcdQuota;

/**
 * Chooses the quota with which etcd starts on existing data. A single member whose database exceeds
 * its quota blocks writes in the whole cluster. So if the quota was lowered below the database
 * size, the previous quota is kept until the database has shrunk.
 */
final class PreviousQuota {
  private static final String FLAG = "--" + EtcdQuota.FLAG + "=";

  private PreviousQuota() {}

  /**
   * Returns the configured flags, with the previous quota if the new one is too low.
   *
   * @param configured the flags as configured
   * @param previous the flags of the last start; empty if unknown
   * @param database the size of the database file
   */
  static List<String> keep(
      List<String> configured, Optional<List<String>> previous, long database) {
    long now = bytes(configured);
    if (database < now || previous.isEmpty() || bytes(previous.get()) <= now) {
      return configured;
    }
    List<String> flags = new ArrayList<>(configured);
    flags.removeIf(flag -> flag.startsWith(FLAG));
    previous.get().stream().filter(flag -> flag.startsWith(FLAG)).forEach(flags::add);
    return flags;
  }

  static long bytes(List<String> flags) {
    return flags.stream()
        .filter(flag -> flag.startsWith(FLAG))
        .reduce((one, last) -> last)
        .map(flag -> EtcdQuota.of(flag.substring(FLAG.length())))
        .orElseGet(() -> EtcdQuota.of(""));
  }
}
