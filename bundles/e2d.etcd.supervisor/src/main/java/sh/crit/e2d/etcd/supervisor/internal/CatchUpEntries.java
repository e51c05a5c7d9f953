package sh.crit.e2d.etcd.supervisor.internal;

import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import sh.crit.e2d.common.etcd.EtcdQuota;
import sh.crit.e2d.common.machine.ControlGroups;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.etcd.data.internal.LogUse;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.EtcdVersion;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/**
 * Decides how many log entries etcd keeps in memory for a member that is down. A member that misses
 * more entries gets a copy of the leader's whole database file, including its free space. By
 * default, etcd 3.5 keeps up to 100,000 entries, but later versions keep only 5,000.
 */
final class CatchUpEntries {
  private static final String NAME = "snapshot-catchup-entries=";
  private static final String FLAG = "--" + NAME;
  private static final long LEAST = 5_000;
  private static final long MOST = 100_000;

  /**
   * One entry is kept per this many bytes of quota, because a member with a larger database is down
   * for longer. The ratio is enough for 500 writes a second during that time.
   */
  private static final long QUOTA_PER_ENTRY = 64 << 10;

  private static final long ASSUMED_ENTRY_BYTES = 8 << 10;

  /** The entries may take a sixteenth of the memory; Go's garbage collector doubles that. */
  private static final long MEMORY_SHARE = 16;

  private CatchUpEntries() {}

  /** Returns the flag, unless the user has set it or there is no other member. */
  static List<String> flags(EtcdVersion version, EtcdSettings settings, EtcdLaunch launch) {
    if (!version.atLeast(3, 6)
        || isConfigured(settings)
        || (launch.mode().continues()
            ? launch.mode() != EtcdLaunch.Mode.RECOVER && LogUse.isAlone(settings.files())
            : launch.initialCluster().size() == 1)) {
      return List.of();
    }
    return List.of(FLAG + count(quota(settings), memory(), LogUse.entryBytes(settings.files())));
  }

  /**
   * Returns a reason for a restart if large entries make etcd use over a third of the memory. Each
   * such restart at least halves the number of entries, so restarts do not repeat forever.
   */
  static Optional<String> excess(long pid, EtcdSettings settings, LongSupplier memory) {
    long entryBytes = LogUse.entryBytes(settings.files());
    if (entryBytes <= ASSUMED_ENTRY_BYTES || isConfigured(settings)) {
      return Optional.empty();
    }
    long limit = memory.getAsLong();
    long fitting = count(quota(settings), limit, entryBytes);
    return ProcessHandle.of(pid)
        .map(ProcessInfo::of)
        .filter(etcd -> limit > 0)
        .filter(etcd -> etcd.heldBytes() > limit / 3 && kept(etcd) >= 2 * fitting)
        .map(etcd -> "with fewer snapshot-catchup-entries, because large writes fill its memory");
  }

  private static long kept(ProcessInfo etcd) {
    return etcd.commandLine().stream()
        .filter(word -> word.matches(FLAG + "\\d{1,9}"))
        .mapToLong(word -> Long.parseLong(word.substring(FLAG.length())))
        .findFirst()
        .orElse(0);
  }

  private static boolean isConfigured(EtcdSettings settings) {
    return settings.flags().stream().anyMatch(flag -> flag.contains(NAME));
  }

  private static long quota(EtcdSettings settings) {
    return EtcdQuota.among(
        settings.flags().stream().map(flag -> flag.substring(2)).toArray(String[]::new));
  }

  /** Returns the memory of this machine or container; 0 if it is unknown. */
  static long memory() {
    return ControlGroups.of(ProcessHandle.current().pid())
        .memory()
        .map(ControlGroups.MemoryLimit::limitBytes)
        .orElse(0L);
  }

  static long count(long quota, long memory, long entryBytes) {
    long needed = Math.min(MOST, quota / QUOTA_PER_ENTRY);
    long affordable = memory / MEMORY_SHARE / Math.max(ASSUMED_ENTRY_BYTES, entryBytes);
    return Math.max(LEAST, Math.min(needed, affordable));
  }
}
