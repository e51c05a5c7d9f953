package sh.crit.e2d.core.internal.engine.step;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.common.process.StallDetector;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;

/**
 * Stops etcd and starts it again. After a version change, the new version is monitored until it
 * serves. If it exits instead, the previous version is started again. Without this rollback, the
 * engine would treat the data as corrupt only because the new version cannot read it.
 */
final class EtcdRestart {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdRestart.class);
  private static final Duration STALL = Duration.ofSeconds(40);
  private static final Duration LOOK = Duration.ofMillis(200);
  private static final Duration READ = Duration.ofSeconds(2);

  private final EngineParts parts;
  private final Duration haltTimeout;

  /**
   * @param haltTimeout how long etcd may take to stop
   */
  EtcdRestart(EngineParts parts, Duration haltTimeout) {
    this.parts = parts;
    this.haltTimeout = haltTimeout;
  }

  /**
   * Restarts etcd.
   *
   * @throws E2dException FAILED after a rollback to the previous version; any other exception says
   *     why etcd is not running
   */
  void run(Step.RestartEtcd renew, String name) throws E2dException {
    parts.process().stop(renew.atOnce() ? Duration.ZERO : haltTimeout);
    if (renew.defragment()) {
      defragmentAndStart(name);
      return;
    }
    if (renew.previous().isEmpty()) {
      start(name);
      return;
    }
    Optional<String> failure = tried(renew, name);
    if (failure.isPresent()) {
      startPrevious(Path.of(renew.previous()), failure.get(), name);
    }
  }

  /**
   * Defragments the database, and then starts etcd even after a failure or an interrupt. The
   * database stays intact in any case, and etcd must be left running if the e2d process detaches
   * from it.
   */
  private void defragmentAndStart(String name) throws E2dException {
    try {
      parts.process().binaryManager().defragmenter().run();
    } finally {
      boolean interrupted = Thread.interrupted();
      try {
        start(name);
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  private void start(String name) throws E2dException {
    parts.process().start(new EtcdLaunch(name, EtcdLaunch.Mode.RESTART, List.of(), "", false, ""));
  }

  /**
   * Starts the new version, and returns the reason if it fails. Returns empty if etcd serves, and
   * also if etcd is running but stalled.
   */
  private Optional<String> tried(Step.RestartEtcd renew, String name) {
    try {
      start(name);
      return watched(renew.clientUrl());
    } catch (E2dException e) {
      return Optional.of(e.getMessage());
    }
  }

  private Optional<String> watched(String clientUrl) throws E2dException {
    Semaphore changes = new Semaphore(0);
    EtcdProcess.Subscription subscription = parts.process().onChange(changes::release);
    try {
      StallDetector loading =
          new StallDetector(
              STALL, parts.scheduler()::nanos, parts.process().binaryManager()::loaded);
      while (!loading.isStalled()) {
        EtcdProcessState state = parts.process().state();
        if (!state.running()) {
          return Optional.of(state.lastExit().map(EtcdRestart::describe).orElse("it exited"));
        }
        if (parts.serves(clientUrl, READ)) {
          return Optional.empty();
        }
        changes.tryAcquire(LOOK.toMillis(), TimeUnit.MILLISECONDS);
      }
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dException(ErrorCode.CANCELLED, "core.renew", clientUrl, "interrupted", e);
    } finally {
      subscription.close();
    }
  }

  private static String describe(EtcdExit exit) {
    return exit.detail().isEmpty() ? "it exited, " + exit.reason() : exit.detail();
  }

  private void startPrevious(Path previous, String failure, String name) throws E2dException {
    String tried = version();
    LOG.warn("etcd {} does not start, so {} is started again: {}", tried, previous, failure);
    String why = "etcd " + tried + " did not start: " + failure;
    parts.process().binaryManager().replace(previous, why + "; e2d upgrade tries it again");
    parts.process().stop(haltTimeout);
    start(name);
    throw new E2dException(
        ErrorCode.FAILED,
        "core.renew",
        previous.toString(),
        why + "; the previous one, " + version() + ", was started again");
  }

  private String version() {
    try {
      return parts.process().version();
    } catch (E2dException e) {
      return "of unknown version";
    }
  }
}
