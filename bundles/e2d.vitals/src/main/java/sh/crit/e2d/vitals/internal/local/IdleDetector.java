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
 * For how long a silent etcd has done no work on its database. In doubt it works, because an idle
 * one is killed.
 *
 * <p>An etcd in a deadlock still takes requests, votes and syncs its log, so none of that is work.
 * Work changes the files of the database, reads from the disk, keeps one thread busy for long, or
 * needs more of a CPU than the traffic explains. One thread; may block with the disk.
 *
 * <p>An etcd that computes with more than half a core counts as working.
 */
final class IdleDetector {
  private static final long BUSY_PERCENT = 50;

  /** More CPU time than a member needs for each read or write of a socket or of its log. */
  private static final long NANOS_PER_CALL = 150_000;

  /**
   * Clients on starved cores, or a page of its program, make an etcd look busy for some seconds.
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
   * Measures the work since the last call, and returns for how long there was none.
   *
   * @param asked whether a request has reached etcd. If not, it had something to do only while its
   *     log grew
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

  /** The time in which it ran or waited for a CPU, without the share of the traffic. */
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
