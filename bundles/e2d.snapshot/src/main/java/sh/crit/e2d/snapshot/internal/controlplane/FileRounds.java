package sh.crit.e2d.snapshot.internal.controlplane;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.internal.snapshot.ControlPlanes;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;

/**
 * Periodically saves the Kubernetes control plane files, and reports the result. It runs on every
 * companion, independently of the backups.
 */
final class FileRounds {
  private static final Logger LOG = LoggerFactory.getLogger(FileRounds.class);
  private static final Duration INTERVAL = Duration.ofSeconds(15);

  /** For this long after a start, it is normal that etcd or an OSGi bundle is not available. */
  private static final Duration STARTUP = Duration.ofMinutes(2);

  private final FileSettings settings;
  private final Failures.Attempt<ControlPlanes> planes;
  private final FileSaver saver;
  private final OwnMember member;
  private final BackupStatus status;
  private final Timing timing;
  private final Duration started;
  private final ReentrantLock lock = new ReentrantLock();
  private long clusterId;
  private volatile String state = "no files are saved yet";

  FileRounds(
      FileSettings settings,
      Failures.Attempt<ControlPlanes> planes,
      FileSaver saver,
      OwnMember member,
      BackupStatus status,
      Timing timing) {
    this.settings = settings;
    this.planes = planes;
    this.saver = saver;
    this.member = member;
    this.status = status;
    this.timing = timing;
    this.started = timing.elapsed();
  }

  String state() {
    return state;
  }

  /** Saves the files, and returns the time until the next run. Any thread may call this. */
  Duration turn() {
    try {
      if (lock.tryLock(INTERVAL.toSeconds(), TimeUnit.SECONDS)) {
        try {
          save();
        } finally {
          lock.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return INTERVAL;
  }

  private void save() {
    boolean ready = false;
    try {
      ControlPlanes service = planes.run();
      refreshClusterId();
      String node = member.node();
      if (node.isEmpty()) {
        return;
      }
      ready = true;
      ControlPlaneFiles files =
          FileArchive.storable(
              FileChoice.guarded(
                  () -> service.collect(node, settings.of(), settings.extraPaths())));
      Instant time = saver.save(clusterId, files);
      String saved =
          HumanText.count(files.files().size(), "file") + " saved at " + HumanText.time(time);
      String problem = FileChoice.summary(files.problems());
      report(problem.isEmpty() ? saved : saved + "; " + problem, problem);
    } catch (E2dException e) {
      if (Thread.currentThread().isInterrupted()) {
        return;
      }
      if (ready || timing.elapsed().minus(started).compareTo(STARTUP) > 0) {
        report("files are not saved: " + e.getMessage(), e.getMessage());
      }
    }
  }

  /**
   * Updates the cluster ID. While etcd is down, the last known ID is kept so that saving continues,
   * because that is when operators edit the files.
   */
  private void refreshClusterId() throws E2dException {
    try {
      clusterId = member.status().clusterId();
    } catch (E2dException e) {
      if (clusterId == 0) {
        throw e;
      }
    }
  }

  private void report(String line, String problem) {
    if (!problem.isEmpty() && !status.has(BackupStatus.Topic.FILES)) {
      LOG.warn("control plane files are not saved: {}", problem);
    }
    state = line;
    status.recordResult(BackupStatus.Topic.FILES, problem);
  }
}
