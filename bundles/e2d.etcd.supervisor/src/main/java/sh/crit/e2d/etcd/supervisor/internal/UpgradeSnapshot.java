package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.process.ProcessWork;
import sh.crit.e2d.common.process.StallDetector;
import sh.crit.e2d.etcd.data.internal.V2Requests;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.LaunchRecord;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/**
 * Makes the previous etcd version write a Raft snapshot, so that the new version need not read the
 * older Raft log entries. From 3.6 on, etcd refuses to start if it reads {@linkplain V2Requests
 * certain v2 requests}, which e2d versions before 1.0.0 left in that log.
 */
final class UpgradeSnapshot {
  private static final Logger LOGGER = LoggerFactory.getLogger(UpgradeSnapshot.class);
  private static final Duration STALL = Duration.ofMinutes(1);
  private static final Duration END_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration LOOK = Duration.ofMillis(100);

  /**
   * The maximum number of snapshots. At startup etcd does not know yet that the last entries are
   * committed, so its first snapshot may miss them. The next one includes them.
   */
  private static final int MAX_SNAPSHOTS = 3;

  private static final String COUNT = "--snapshot-count=";
  static final String EAGER = COUNT + 1;

  private final EtcdSettings settings;
  private final LocalBinaryManager binaryManager;
  private final Launcher launcher;
  private final LogFiles logs;

  UpgradeSnapshot(
      EtcdSettings settings, LocalBinaryManager binaryManager, Launcher launcher, LogFiles logs) {
    this.settings = settings;
    this.binaryManager = binaryManager;
    this.launcher = launcher;
    this.logs = logs;
  }

  /**
   * Has the previous etcd write a snapshot, if {@code next} could not start without one. A failure
   * is only logged; the new version then reports why it does not start.
   */
  void makeFor(EtcdBinary next, EtcdLaunch launch) throws E2dException {
    Optional<EtcdBinary> last =
        LaunchRecord.last(settings.files().etcdLaunch())
            .map(LaunchRecord::binary)
            .filter(EtcdBinary::isUnchanged)
            .filter(binary -> !binary.version().atLeast(3, 6) && next.version().atLeast(3, 6));
    try {
      int made = 0;
      while (last.isPresent() && made++ < MAX_SNAPSHOTS && V2Requests.remain(settings.files())) {
        LOGGER
            .atInfo()
            .addKeyValue("version", last.get().version())
            .log("etcd writes a snapshot first, because the new version cannot read its log");
        make(last.get(), launch);
      }
    } catch (IOException e) {
      LOGGER.warn("etcd could not write a snapshot before the upgrade: {}", FileErrors.reason(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs the binary on the member's data until it has written a snapshot. The process is recorded
   * with its temporary flags, so that after a crash the next e2d process recognizes this etcd and
   * restarts it without those flags.
   */
  void make(EtcdBinary binary, EtcdLaunch launch)
      throws IOException, E2dException, InterruptedException {
    make(binary, launch, line -> line, file -> true);
  }

  /** Rewrites etcd's usual command line. */
  interface Flags {
    List<String> of(List<String> usual) throws IOException;
  }

  /**
   * Runs etcd with a modified command line, until it has written a snapshot that matches {@code
   * wanted}.
   */
  void make(EtcdBinary binary, EtcdLaunch launch, Flags flags, Predicate<Path> wanted)
      throws IOException, E2dException, InterruptedException {
    Set<Path> before = snapshots(wanted);
    EtcdSettings eager = withEagerSnapshots(binaryManager.settingsForData(binary));
    logs.begin();
    Process process =
        launcher.execute(
            flags.of(binaryManager.arguments(binary, eager, launch)),
            settings.files().home(),
            logs.current());
    try {
      binaryManager.started(process.pid(), binary, eager);
      StallDetector loading =
          new StallDetector(
              STALL, System::nanoTime, () -> ProcessWork.loaded(process.pid(), directory()));
      while (snapshots(wanted).equals(before) && !loading.isStalled()) {
        if (process.waitFor(LOOK.toNanos(), TimeUnit.NANOSECONDS)) {
          throw new IOException("etcd has exited with exit code " + process.exitValue());
        }
      }
      if (snapshots(wanted).equals(before)) {
        throw new IOException(
            "etcd wrote no snapshot, and made no progress for " + STALL.toSeconds() + " s");
      }
    } finally {
      // Stop etcd gracefully, so that it completes the snapshot that it has begun.
      ChildProcess.started(process, launch.name()).end(END_TIMEOUT, END_TIMEOUT);
    }
  }

  /** Returns these settings, changed so that etcd writes a snapshot after each Raft entry. */
  private static EtcdSettings withEagerSnapshots(EtcdSettings usual) {
    List<String> flags = new ArrayList<>(usual.flags());
    flags.removeIf(flag -> flag.startsWith(COUNT));
    flags.add(EAGER);
    return usual.withFlags(flags);
  }

  private Set<Path> snapshots(Predicate<Path> wanted) throws IOException {
    try (Stream<Path> files = Files.list(directory())) {
      return files
          .filter(file -> file.toString().endsWith(".snap"))
          .filter(wanted)
          .collect(Collectors.toSet());
    }
  }

  private Path directory() {
    return settings.files().member().resolve("snap");
  }
}
