package sh.crit.e2d.etcd.supervisor.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.common.etcd.EtcdQuota;

/**
 * The quota with which an etcd starts on existing data. One member whose database is larger than
 * its own quota stops the writes of the whole cluster. So a quota that was lowered below the
 * database size takes effect only once the database has shrunk; until then the previous quota
 * stays.
 */
final class PreviousQuota {
  private static final String FLAG = "--" + EtcdQuota.FLAG + "=";

  private PreviousQuota() {}

  /**
   * Returns the flags for the start.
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
