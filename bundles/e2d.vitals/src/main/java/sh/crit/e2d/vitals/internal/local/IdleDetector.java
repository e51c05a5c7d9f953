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
 * Measures how long an unresponsive etcd has done no work on its database. In case of doubt it
 * counts as working, because an idle etcd is killed.
 *
 * <p>A deadlocked etcd still accepts requests, votes and syncs its log, so none of that counts as
 * work. Work changes the database files, reads from the disk, keeps one thread busy for long, or
 * needs more CPU than the traffic explains. One thread; may block on the disk.
 *
 * <p>An etcd that uses more than half a core counts as working.
 */
final class IdleDetector {
  private static final long BUSY_PERCENT = 50;

  /**
   * An upper bound for the CPU time that a member needs for each read or write of a socket or of
   * its log.
   */
  private static final long NANOS_PER_CALL = 150_000;

  /**
   * How long etcd must be busy to count as working. It can look busy for some seconds because of
   * clients on CPU-starved cores, or because it reads a page of its binary.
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

  /** Begins to watch a process that keeps its database and its snapshots in a directory. */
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

  /** A number that changes with each write to the files. */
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
   * Returns the time in which etcd ran or waited for a CPU, minus the share that the traffic
   * explains.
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
