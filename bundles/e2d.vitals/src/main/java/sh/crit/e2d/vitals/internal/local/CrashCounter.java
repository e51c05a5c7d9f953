package sh.crit.e2d.vitals.internal.local;

import java.util.Optional;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdExit.Reason;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.Measurements.Crashes;
import sh.crit.e2d.internal.cluster.Measurements.Progress;

/**
 * Counts the unrequested exits of etcd, and records the cause of the last one. Not thread-safe.
 *
 * <p>The count is reset when e2d restarts.
 */
final class CrashCounter {
  private static final long WELL_MILLIS = 60_000;

  /** The count is reset once etcd has stayed down this long, because that is not a crash loop. */
  private static final long GIVEN_UP_MILLIS = 600_000;

  /**
   * How long after an OOM kill an exit of etcd is attributed to that kill. The kernel counts the
   * kill before the process has exited and before e2d has read its log.
   */
  private static final long KILL_TO_EXIT_MILLIS = 15_000;

  private static final int MAX_LINE_LENGTH = 200;

  private Optional<EtcdProcessState> last = Optional.empty();
  private Crashes crashes = Crashes.NONE;
  private long changedAt;
  private long unwellAt;
  private long memoryBlamedUntil;

  /** Records that the kernel has killed a process of etcd's cgroup for lack of memory. */
  void killedForMemory(long now) {
    memoryBlamedUntil = now + KILL_TO_EXIT_MILLIS;
  }

  /** Updates the crash count. Called regularly, and whenever etcd's process state changes. */
  Crashes next(long now, EtcdProcessState state, Progress progress) {
    if (!last.equals(Optional.of(state))) {
      if (!state.running() || last.map(EtcdProcessState::running).orElse(true)) {
        state.lastExit().ifPresent(exit -> count(now, exit));
      }
      last = Optional.of(state);
      changedAt = now;
      unwellAt = now;
    }
    boolean serves = progress.served() && progress.silentMillis() <= 0;
    boolean awaitsQuorum =
        !progress.served() && progress.answersPeers() && progress.idleMillis() > 0;
    if (!serves && !awaitsQuorum) {
      unwellAt = now;
    }
    if (state.running() ? now - unwellAt >= WELL_MILLIS : now - changedAt >= GIVEN_UP_MILLIS) {
      crashes = Crashes.NONE;
    }
    return crashes;
  }

  private void count(long now, EtcdExit exit) {
    if (exit.reason() == Reason.REMOVED) {
      crashes = Crashes.NONE;
    } else if (exit.reason() != Reason.STOPPED) {
      boolean forMemory =
          exit.reason() == Reason.KILLED && exit.detail().isEmpty() && now < memoryBlamedUntil;
      crashes = new Crashes(crashes.count() + 1, forMemory, forMemory ? "" : cause(exit));
    }
    memoryBlamedUntil = 0;
  }

  private static String cause(EtcdExit exit) {
    if (exit.detail().contains("read-only file system")) {
      return "its disk is read-only";
    }
    String line = exit.detail().replaceAll("\\p{Cntrl}", " ");
    return switch (exit.reason()) {
      case DISK_FULL -> "its disk is full";
      case KILLED -> "it was killed by a signal";
      default ->
          line.isBlank()
              ? "it exited without a message"
              : "it exited with \""
                  + line.substring(0, Math.min(line.length(), MAX_LINE_LENGTH))
                  + "\"";
    };
  }
}
