package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineErrors;
import sh.crit.e2d.core.internal.engine.EngineParts;

/**
 * Stops etcd when another cluster has replaced this node's cluster. A last backup is attempted
 * first. The wait for it is short, because clients keep writing to the outdated cluster meanwhile.
 * The data directory keeps all writes in any case.
 */
final class ReplacedStop {
  private static final Duration BOUND = Duration.ofSeconds(30);
  private static final Logger LOG = LoggerFactory.getLogger(ReplacedStop.class);

  private final EngineParts parts;
  private volatile Optional<Attempt> attempt = Optional.empty();

  /** The attempt to take a last backup from the etcd process with this PID. */
  private record Attempt(long pid, long sinceNanos, AtomicBoolean over) {}

  ReplacedStop(EngineParts parts) {
    this.parts = parts;
  }

  void addTo(StepTable table) {
    table.on(Step.StopReplaced.class, (step, run) -> stop());
  }

  private void stop() throws E2dException {
    long pid = parts.process().state().pid();
    Attempt backup = attempt.filter(a -> a.pid() == pid).orElseGet(() -> begin(pid));
    if (!backup.over().get() && parts.scheduler().nanos() - backup.sinceNanos() < BOUND.toNanos()) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW, "core.owner", "etcd", "the backup is still being taken");
    }
    parts.process().stop(StepRunner.STOP_TIMEOUT);
  }

  private Attempt begin(long pid) {
    Attempt begun = new Attempt(pid, parts.scheduler().nanos(), new AtomicBoolean());
    parts
        .scheduler()
        .call(
            "backup",
            () -> parts.preChangeBackup().make(line -> LOG.debug("{}", line)),
            made -> {
              begun.over().set(true);
              if (made.ok()) {
                LOG.info("the replaced cluster was saved in backup {}", made.value().id());
              } else {
                LOG.warn(
                    "could not back up the replaced cluster: {}",
                    EngineErrors.line(made.failure()));
              }
            });
    attempt = Optional.of(begun);
    return begun;
  }
}
