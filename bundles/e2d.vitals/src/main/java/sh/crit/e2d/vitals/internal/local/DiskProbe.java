package sh.crit.e2d.vitals.internal.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.SyncTime;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Disk;
import sh.crit.e2d.internal.cluster.Measurements.Timers;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Probes the disk of the data directory by writing to it. {@link #measure} blocks while the disk is
 * stalled, so it runs on its own thread. Other threads can read the results meanwhile.
 */
final class DiskProbe {
  /** The name of the probe file. etcd ignores .tmp files in its WAL directory. */
  private static final String FILE = "sync-probe.tmp";

  /**
   * Matches the errors that the disk causes. Others, such as a lack of file descriptors, say
   * nothing about the disk.
   */
  private static final Pattern OF_DISK =
      Pattern.compile(
          "No space|[Qq]uota|Read-only|Input/output|I/O error|needs cleaning|Stale|not connected");

  /**
   * The free bytes that etcd needs to start. They are checked separately, because the small probe
   * write succeeds with less space.
   */
  private static final long MIN_TO_START = 8 << 20;

  private static final long NOT_WRITING = Long.MAX_VALUE;

  private final NodeFiles files;
  private final LongSupplier clock;
  private final RecentSyncs syncs;
  private String lastFailure = "";
  private volatile String failure = "";
  private volatile long writingSince = NOT_WRITING;
  private volatile long databaseBytes = Measurements.UNKNOWN;

  DiskProbe(NodeFiles files, Timers timers, LongSupplier clock) {
    this.files = files;
    this.clock = clock;
    this.syncs = new RecentSyncs(timers);
  }

  /**
   * Performs one probe write, and records its duration or failure.
   *
   * @param serving whether etcd is serving. If not, its WAL directory is not probed, because the
   *     directory may be in the middle of a move
   */
  void measure(boolean serving) {
    String reason = "";
    writingSince = clock.getAsLong();
    try {
      long size = files.database().toFile().length();
      databaseBytes = size > 0 ? size : Measurements.UNKNOWN;
      Path wal = files.member().resolve("wal");
      Duration own = sync(files.home());
      syncs.add(serving && isOnAnotherDisk(wal) ? sync(wal) : own);
      if (!serving && files.home().toFile().getUsableSpace() < MIN_TO_START) {
        reason = "No space left for etcd";
      }
    } catch (IOException e) {
      syncs.clear();
      reason = OF_DISK.matcher(FileErrors.reason(e)).find() ? FileErrors.reason(e) : "";
    } finally {
      writingSince = NOT_WRITING;
    }
    failure = lastFailure.isEmpty() ? "" : reason;
    lastFailure = reason;
  }

  private static Duration sync(Path directory) throws IOException {
    if (directory.toFile().getUsableSpace() > 0) {
      return SyncTime.measure(directory.resolve(FILE));
    }
    // Create a new file, because overwriting the existing one would succeed even on a full disk.
    Path fresh = directory.resolve("new-" + FILE);
    try {
      return SyncTime.measure(fresh);
    } finally {
      Files.deleteIfExists(fresh);
    }
  }

  private boolean isOnAnotherDisk(Path directory) throws IOException {
    return Files.isDirectory(directory)
        && !Files.getAttribute(directory, "unix:dev")
            .equals(Files.getAttribute(files.home(), "unix:dev"));
  }

  boolean isSuspect() {
    return syncs.areSuspect();
  }

  /** Returns the measurements, with the duration of a stall rounded down to whole seconds. */
  Disk disk() {
    long now = clock.getAsLong();
    return new Disk(syncs.median(), Math.max(0, now - writingSince) / 1000 * 1000, failure);
  }

  long databaseBytes() {
    return databaseBytes;
  }
}
