package sh.crit.e2d.vitals.internal.local;

import java.io.IOException;
import java.nio.file.Path;
import sh.crit.e2d.api.model.Vitals;
import sh.crit.e2d.files.ControlGroups;
import sh.crit.e2d.files.FileTree;
import sh.crit.e2d.files.ProcessInfo;
import sh.crit.e2d.files.ProcessWork;
import sh.crit.e2d.files.ProcessorUse;

/**
 * For how long a silent etcd has done no work. In doubt it works, because an idle one is killed.
 *
 * <p>Work that keeps etcd from answering has a thread that runs, or waits for a processor or a
 * disk, nearly all the time. The exception is a snapshot that arrives slowly, and its file grows.
 * Traffic, log lines and memory do not count, because clients cause these in a deadlocked etcd too.
 * One thread; may block with the disk.
 */
final class IdleWatch {
  /** Taking requests that are never answered needs less of a processor than this. */
  private static final long BUSY_PERCENT = 50;

  /** The counters miss a thread that never gets its turn, and time that a hypervisor takes. */
  private static final int RUNNABLE_GLANCES = 2;

  private final long pid;
  private final ProcessInfo process;
  private final ControlGroups groups;
  private final ProcessWork work;
  private ProcessorUse use;
  private long measuredAt;
  private long workedAt;
  private int runnable;
  private boolean waitedForDisk;

  /** Begins to watch a process that keeps its database and its snapshots in a directory. */
  IdleWatch(ProcessHandle handle, Path snapshots, long now) {
    this.pid = handle.pid();
    this.process = ProcessInfo.of(handle);
    this.groups = ControlGroups.of(pid);
    this.work = new ProcessWork(handle, info -> info.bytesReadFromDisk() + size(snapshots));
    this.use = new ProcessorUse(pid, groups);
    this.measuredAt = now;
    this.workedAt = now;
  }

  private static long size(Path directory) {
    try {
      return FileTree.size(directory);
    } catch (IOException e) {
      return 0;
    }
  }

  /** Looks at the threads. To be called before a request, which would wake one of them. */
  void glance() {
    runnable = process.isRunnable() ? runnable + 1 : 0;
    waitedForDisk = process.waitsForDisk();
  }

  /** Measures the work since the last call, and returns the time since there was any. */
  long idleMillis(long now) {
    ProcessWork.Amount done = work.sinceLastCall();
    ProcessorUse before = use;
    use = new ProcessorUse(pid, groups);
    long waited = use.since(before).map(ProcessorUse.Times::waitedNanos).orElse(0L);
    boolean computes =
        100 * done.processor().plusNanos(waited).toMillis() > BUSY_PERCENT * (now - measuredAt);
    boolean usesDisk = done.bytes() != 0 || waitedForDisk || process.waitsForDisk();
    boolean hidden = process.state() == '?';
    measuredAt = now;
    if (computes || usesDisk || hidden || runnable >= RUNNABLE_GLANCES) {
      workedAt = now;
    }
    return hidden ? Vitals.UNKNOWN : now - workedAt;
  }
}
