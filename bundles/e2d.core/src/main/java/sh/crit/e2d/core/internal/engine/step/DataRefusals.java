package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdExit.Reason;
import sh.crit.e2d.internal.cluster.EtcdProcessState;

/**
 * Decides when data that etcd refuses to load counts as corrupt. A disk or network storage may fail
 * briefly, and etcd then exits as it does on corrupt data. If a majority of the members gave up
 * their data for that reason, the rest would recover without them and could lose acknowledged
 * writes. So data counts as corrupt only if etcd refuses it a second time. An I/O error must also
 * persist for ten minutes. Not thread-safe.
 */
public final class DataRefusals {
  private static final Pattern UNREADABLE =
      Pattern.compile("SIGBUS|input/output error|stale file handle", Pattern.CASE_INSENSITIVE);

  /** How long I/O errors are tolerated, because network storage may be unavailable for minutes. */
  private static final long DISK_TIMEOUT = Duration.ofMinutes(10).toNanos();

  private boolean refused;
  private long firstNanos;
  private Optional<EtcdProcessState> before = Optional.empty();

  /**
   * Returns the process state, in which an exit for corrupt data is reported as a crash until the
   * corruption is confirmed. Repeated calls for the same exit count only once.
   *
   * @param answeredNanos when etcd last answered, which proves that it had loaded its data
   */
  public EtcdProcessState judge(EtcdProcessState now, long answeredNanos) {
    if (before.filter(known -> isSame(known, now)).isPresent()) {
      return before.get();
    }
    Optional<EtcdExit> counted =
        now.running()
            ? before.map(EtcdProcessState::lastExit).orElse(now.lastExit())
            : now.lastExit().map(exit -> judge(exit, worked(answeredNanos), now.sinceNanos()));
    EtcdProcessState judged =
        new EtcdProcessState(now.running(), now.pid(), now.adopted(), now.sinceNanos(), counted);
    before = Optional.of(judged);
    return judged;
  }

  private static boolean isSame(EtcdProcessState known, EtcdProcessState now) {
    return known.running() == now.running() && known.sinceNanos() == now.sinceNanos();
  }

  private boolean worked(long answeredNanos) {
    return before
        .filter(EtcdProcessState::running)
        .filter(started -> answeredNanos - started.sinceNanos() > 0)
        .isPresent();
  }

  private EtcdExit judge(EtcdExit exit, boolean worked, long nowNanos) {
    if (exit.reason() != Reason.CORRUPT) {
      refused = false;
      return exit;
    }
    boolean again = refused && !worked;
    if (!again) {
      refused = true;
      firstNanos = nowNanos;
    }
    boolean diskMayReturn =
        UNREADABLE.matcher(exit.detail()).find() && nowNanos - firstNanos < DISK_TIMEOUT;
    return again && !diskMayReturn
        ? exit
        : new EtcdExit(Reason.CRASHED, exit.exitCode(), exit.detail());
  }
}
