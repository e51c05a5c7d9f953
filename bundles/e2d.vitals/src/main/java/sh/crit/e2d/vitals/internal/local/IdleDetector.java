package sh.crit.e2d.vitals.internal.local;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sh.crit.e2d.common.machine.ControlGroups;
import sh.crit.e2d.common.machine.CpuUse;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.common.process.ProcessWork;
import sh.crit.e2d.internal.cluster.Measurements;

/**
 * Measures how long an unresponsive etcd has done no work on its database. In case of doubt, etcd
 * counts as working, because e2d kills an etcd that is both unresponsive and idle.
 *
 * <p>A deadlocked etcd still accepts requests, votes and syncs its log, so none of that counts as
 * work. etcd is working if it changes the database files, reads from the disk, keeps one thread
 * busy for a long time, or uses more than half a core beyond what its traffic explains.
 *
 * <p>Not thread-safe. May block on the disk.
 */
final class IdleDetector {
  private static final long BUSY_PERCENT = 50;

  /**
   * An upper bound for the CPU time that etcd needs per read or write call on a socket or its WAL.
   */
  private static final long NANOS_PER_CALL = 150_000;

  /**
   * How long etcd must be busy to count as working. A hung etcd can look busy for a few seconds,
   * when it handles clients while short of CPU, or reads a page of its binary from disk.
   */
  private static final long LONG_WORK_MILLIS = 10_000;

  private final long pid;
  private final ProcessInfo process;
  private final ControlGroups groups;
  private final ProcessWork work;

  private final Path snapshots;
  private long dataStamp;
  private final Path log;
  private long logStamp;
  private CpuUse use;
  private long calls;
  private Set<String> busy;
  private long measuredAt;
  private long idleMillis;
  private long busyMillis;

  /**
   * Starts watching an etcd process.
   *
   * @param snapshots the directory that contains etcd's database and snapshots
   */
  IdleDetector(ProcessHandle handle, Path snapshots, long now) {
    this.pid = handle.pid();
    this.process = ProcessInfo.of(handle);
    this.groups = ControlGroups.of(pid);
    this.work = new ProcessWork(handle, ProcessInfo::bytesReadFromDisk);
    this.snapshots = snapshots;
    this.dataStamp = stamp(snapshots);

    this.log = snapshots.resolveSibling("wal");
    this.logStamp = stamp(log);
    this.use = new CpuUse(pid, groups);
    this.calls = process.readsAndWrites();
    this.busy = process.busyThreads();
    this.measuredAt = now;
  }

  /** Returns a number that changes with each write to a file in the directory. */
  private static long stamp(Path directory) {
    return Stream.ofNullable(directory.toFile().listFiles())
        .flatMap(Arrays::stream)
        .mapToLong(file -> file.length() + file.lastModified())
        .sum();
  }

  /**
   * Measures the work since the last call, and returns how long etcd has been idle.
   *
   * @param asked whether a request has reached etcd. If not, idle time counts only while etcd's WAL
   *     grows, because otherwise etcd had nothing to do
   */
  long idleMillis(long now, boolean asked) {
    long logBefore = logStamp;
    logStamp = stamp(log);
    long dataBefore = dataStamp;
    dataStamp = stamp(snapshots);
    ProcessWork.Amount done = work.sinceLastCall();
    boolean computes =
        100 * computedMillis(done.processor().toNanos()) > BUSY_PERCENT * (now - measuredAt);
    Set<String> before = busy;
    busy = process.busyThreads();
    boolean hidden = process.state() == '?';
    if (computes || done.bytes() != 0 || !Collections.disjoint(before, busy)) {
      busyMillis += now - measuredAt;
    } else {
      busyMillis = 0;
      idleMillis += asked || logStamp != logBefore ? now - measuredAt : 0;
    }
    measuredAt = now;
    if (dataStamp != dataBefore || hidden || busyMillis >= LONG_WORK_MILLIS) {
      idleMillis = 0;
    }
    return hidden ? Measurements.UNKNOWN : idleMillis;
  }

  /**
   * Returns how long etcd ran or waited for a CPU since the last call, minus the estimated share
   * for handling its read and write calls.
   */
  private long computedMillis(long ranNanos) {
    CpuUse before = use;
    use = new CpuUse(pid, groups);
    long waited = use.since(before).map(CpuUse.Times::waitedNanos).orElse(0L);
    long callsBefore = calls;
    calls = process.readsAndWrites();
    double traffic = (double) (calls - callsBefore) * NANOS_PER_CALL / Math.max(1, ranNanos);
    return Math.round((1 - traffic) * TimeUnit.NANOSECONDS.toMillis(ranNanos + waited));
  }
}
