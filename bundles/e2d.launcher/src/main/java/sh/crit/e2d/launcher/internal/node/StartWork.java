package sh.crit.e2d.launcher.internal.node;

import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.common.process.ProcessWork;

/**
 * Detects whether a start is slow because there is a lot of data: e2d is reading the data
 * directory, or etcd is loading or receiving data. Use an instance for one start, from one thread.
 */
final class StartWork {
  /**
   * After more etcd starts than this, etcd's work does not count as progress, because etcd is
   * exiting repeatedly while it loads.
   */
  private static final int MAX_ETCDS = 3;

  private static final long WINDOW = Duration.ofSeconds(2).toNanos();

  /** The I/O per window that counts as work. An idle etcd reads and writes less than this. */
  private static final long MIN_BYTES = 256 * 1024;

  /** etcd counts as working if it uses at least 1/MIN_SHARE of one CPU. An idle etcd uses less. */
  private static final long MIN_SHARE = 10;

  private final ProcessHandle e2d;
  private Optional<ProcessWork> watched = Optional.empty();
  private long watchedPid;
  private long since;
  private int etcds;

  StartWork(ProcessHandle e2d) {
    this.e2d = e2d;
  }

  /**
   * Whether the process that handles the data, e2d or etcd, has done work recently. Returns true at
   * most once in two seconds.
   *
   * @param now the time of a monotonic clock, in nanoseconds
   */
  boolean advances(Readiness status, long now) {
    if (!status.readsData() && !status.mayLoad()) {
      return false;
    }
    boolean etcd = status.mayLoad();
    long pid = etcd ? status.etcdPid() : e2d.pid();
    if (watched.isEmpty() || watchedPid != pid) {
      // Only an etcd that this e2d started is watched. An etcd that was already running may be busy
      // with its clients.
      Optional<ProcessHandle> process =
          ProcessHandle.of(pid).filter(p -> !etcd || p.parent().equals(Optional.of(e2d)));
      watched = process.map(p -> new ProcessWork(p, ProcessInfo::bytesMoved));
      watchedPid = pid;
      since = now;
      etcds += etcd && watched.isPresent() ? 1 : 0;
    }
    long elapsed = now - since;
    if (etcds > MAX_ETCDS || watched.isEmpty() || elapsed < WINDOW) {
      return false;
    }
    since = now;
    ProcessWork.Amount done = watched.get().sinceLastCall();
    return done.bytes() >= MIN_BYTES || (etcd && done.processor().toNanos() * MIN_SHARE >= elapsed);
  }
}
