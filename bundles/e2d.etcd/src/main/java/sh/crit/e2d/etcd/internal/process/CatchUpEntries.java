package sh.crit.e2d.etcd.internal.process;

import java.util.List;
import sh.crit.e2d.common.etcd.EtcdQuota;
import sh.crit.e2d.common.machine.ControlGroups;
import sh.crit.e2d.etcd.internal.data.LogUse;
import sh.crit.e2d.spi.etcd.EtcdLaunch;

/**
 * Decides how many entries of its log etcd keeps in memory for a member that is away. One that
 * misses more gets a copy of the leader's whole file, with all its free space. etcd 3.5 keeps up to
 * 100,000, but later versions keep only 5,000.
 */
final class CatchUpEntries {
  private static final String NAME = "snapshot-catchup-entries=";
  private static final long LEAST = 5_000;
  private static final long MOST = 100_000;

  /** A member is away for as long as its database is large. This allows 500 writes a second. */
  private static final long QUOTA_PER_ENTRY = 64 << 10;

  private static final long ASSUMED_ENTRY_BYTES = 8 << 10;

  /** The entries may take a sixteenth of the memory, and Go's collector doubles that. */
  private static final long MEMORY_SHARE = 16;

  private CatchUpEntries() {}

  /** Returns the flag, unless the user has set it or there is no other member. */
  static List<String> flags(EtcdVersion version, EtcdSettings settings, EtcdLaunch launch) {
    if (!version.atLeast(3, 6) || settings.flags().stream().anyMatch(flag -> flag.contains(NAME))) {
      return List.of();
    }
    LogUse log =
        launch.mode().continues()
            ? LogUse.of(settings.files())
            : new LogUse(launch.initialCluster().size() == 1, 0);
    if (log.alone()) {
      return List.of();
    }
    long quota =
        EtcdQuota.among(
            settings.flags().stream().map(flag -> flag.substring(2)).toArray(String[]::new));
    long memory =
        ControlGroups.of(ProcessHandle.current().pid())
            .memory()
            .map(ControlGroups.MemoryLimit::limitBytes)
            .orElse(0L);
    return List.of("--" + NAME + count(quota, memory, log.entryBytes()));
  }

  static long count(long quota, long memory, long entryBytes) {
    long needed = Math.min(MOST, quota / QUOTA_PER_ENTRY);
    long affordable = memory / MEMORY_SHARE / Math.max(ASSUMED_ENTRY_BYTES, entryBytes);
    return Math.max(LEAST, Math.min(needed, affordable));
  }
}
