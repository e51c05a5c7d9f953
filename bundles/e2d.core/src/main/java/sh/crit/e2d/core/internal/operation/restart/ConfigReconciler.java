package sh.crit.e2d.core.internal.operation.restart;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.operation.OperationService;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.notice.Notice;

/**
 * Restarts or upgrades etcd when the configuration requires it. If the restart is refused, for
 * example because another cluster change is in progress, it is retried.
 */
public final class ConfigReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigReconciler.class);

  /**
   * How long the leader lets the other members restart first, so that leadership moves once and not
   * at each restart.
   */
  private static final long YIELD_NANOS = Duration.ofSeconds(15).toNanos();

  /**
   * The pause before a refused restart is retried. It is needed because each attempt at an upgrade
   * takes a backup, even if the upgrade is then refused.
   */
  private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

  private static final Duration READ = Duration.ofSeconds(2);

  private final EngineParts parts;
  private final Engine engine;
  private final OperationService operations;
  private Optional<Long> sinceNanos = Optional.empty();
  private Optional<Long> refusedNanos = Optional.empty();
  private volatile List<Notice> waiting = List.of();
  private volatile List<String> unkept = List.of();

  /**
   * Whether a restart is in progress. Comparing etcd with the configuration cannot show this,
   * because the differences disappear as soon as etcd stops, before it serves again.
   */
  private volatile boolean restarting;

  public ConfigReconciler(EngineParts parts, Engine engine, OperationService operations) {
    this.parts = parts;
    this.engine = engine;
    this.operations = operations;
  }

  /** Returns a one-line notice about the pending restart; empty if none is pending. */
  public List<Notice> waiting() {
    // Compare with the configuration again: an operation may have restarted etcd since the last
    // check.
    BinaryManager.Difference difference = parts.process().binaryManager().difference();
    if (difference.wanted().isEmpty() && !restarting) {
      return List.of();
    }
    List<Notice> last = waiting;
    return last.isEmpty() && !difference.wanted().isEmpty()
        ? List.of(
            WaitingState.MOMENT
                .of(pendingRestart(difference) + ": will be checked shortly")
                .as(Notice::new))
        : last;
  }

  /**
   * Returns the differences between the running etcd and the configuration that need no restart,
   * and any failure to prepare for a rollback.
   */
  public List<String> notices() {
    return Stream.concat(
            parts.process().binaryManager().difference().found().stream(), unkept.stream())
        .distinct()
        .toList();
  }

  /**
   * Restarts etcd if the configuration requires it and the restart is due. Called by one thread at
   * a time; may block for minutes.
   */
  public void reconcile() {
    unkept = preserve();
    BinaryManager.Difference difference = parts.process().binaryManager().difference();
    long now = parts.scheduler().nanos();
    if (difference.wanted().isEmpty()) {
      sinceNanos = Optional.empty();
      refusedNanos = Optional.empty();
      waiting = List.of();
      return;
    }
    sinceNanos = sinceNanos.or(() -> Optional.of(now));
    String pendingRestart = pendingRestart(difference);
    if (leadsOthers() && now - sinceNanos.get() < YIELD_NANOS) {
      waiting =
          List.of(
              WaitingState.MOMENT
                  .of(pendingRestart + ": the leader waits for the other members to restart first")
                  .as(Notice::new));
    } else if (refusedNanos.filter(at -> now - at < PAUSE_NANOS).isEmpty()) {
      act(pendingRestart);
    }
  }

  /**
   * Saves what is needed to roll back to the running binary and its flags. Returns the error
   * message if that fails, and an empty list otherwise.
   */
  private List<String> preserve() {
    try {
      parts.process().binaryManager().preserve();
      parts
          .process()
          .binaryManager()
          .reviewFlags(() -> parts.serves(engine.config().clientUrl(), READ));
      return List.of();
    } catch (E2dException e) {
      return List.of(e.getMessage());
    }
  }

  private static String pendingRestart(BinaryManager.Difference difference) {
    return "etcd must restart for its new configuration ("
        + String.join("; ", difference.wanted())
        + ")";
  }

  private boolean leadsOthers() {
    Optional<EngineState> snapshot = engine.snapshot();
    Optional<ClusterReading> cluster = snapshot.flatMap(s -> s.seen().cluster().value());
    return cluster
        .filter(c -> c.voters() > 1)
        .flatMap(c -> c.member(c.leaderId()))
        .filter(m -> m.isServedAt(engine.config().clientUrl()))
        .isPresent();
  }

  private void act(String pendingRestart) {
    List<Notice> before = waiting;
    waiting = List.of(WaitingState.MOMENT.of(pendingRestart + ": in progress").as(Notice::new));
    restarting = true;
    try {
      LOG.info(
          "{}: {}", pendingRestart, String.join("; ", operations.applyConfiguration().effects()));
      Auditing.done("restart etcd", "its configuration has changed");
      waiting = List.of();
    } catch (E2dException e) {
      refusedNanos = Optional.of(parts.scheduler().nanos());
      waiting =
          List.of(WaitingState.RETRY.of(pendingRestart + ": " + e.getMessage()).as(Notice::new));
      if (!waiting.equals(before)) {
        LOG.info("{}", waiting.get(0).message());
      }
    } finally {
      restarting = false;
    }
  }
}
