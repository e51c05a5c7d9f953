package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.data.internal.TailKeeper;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdSelector;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/**
 * Starts etcd as a launch request specifies, and writes its PID file. Handles one start at a time.
 */
final class EtcdStarter {
  private static final Logger LOGGER = LoggerFactory.getLogger(EtcdStarter.class);

  /** How long to wait for the exit of a process that was just started and has no data yet. */
  private static final Duration END_TIMEOUT = Duration.ofSeconds(5);

  private final EtcdSettings settings;
  private final LocalBinaryManager binaryManager;
  private final Launcher launcher;
  private final LogFiles logs;
  private final StartSpace space;
  private final ReadOnlyPort readOnly;
  private final PeerPort peerPort;
  private final EtcdRecord record;
  private final TailKeeper tail;

  record Started(ChildProcess process, List<String> commandLine) {}

  EtcdStarter(
      EtcdSettings settings,
      LocalBinaryManager binaryManager,
      Launcher launcher,
      LogFiles logs,
      StartSpace space,
      ReadOnlyPort readOnly,
      PeerPort peerPort) {
    this.peerPort = peerPort;
    this.settings = settings;
    this.binaryManager = binaryManager;
    this.launcher = launcher;
    this.logs = logs;
    this.space = space;
    this.readOnly = readOnly;
    this.record = new EtcdRecord(settings.files());
    this.tail =
        new TailKeeper(
            settings.files(),
            Clock.systemUTC(),
            (dir, size) -> space.mustSufficeForCopy("a copy of the end of etcd's log", dir, size));
  }

  /** Checks that etcd can start on this machine, and returns the binary to start. */
  EtcdBinary check(EtcdLaunch launch) throws E2dException {
    if (launch.mode().continues()) {
      binaryManager.checkAdoption();
    }
    EtcdSelector selector = binaryManager.selector();
    EtcdBinary binary =
        switch (launch.mode()) {
          case BOOTSTRAP -> selector.bootstrap(settings.flags());
          case JOIN -> selector.joining(launch.clusterVersion());
          case RESTART, RECOVER -> selector.nextOnData();
        };
    new EtcdPreflight(settings, space).check(launch);
    record.mustBeWritable();
    binaryManager.adoption().beforeStart(launch.mode());
    binaryManager.chooseFlags(binary, launch.mode());
    return binary;
  }

  /** Starts etcd, after preparing the data for a recovery or a version change if necessary. */
  Started start(EtcdBinary binary, EtcdLaunch launch) throws E2dException, IOException {
    if (launch.mode() == EtcdLaunch.Mode.RECOVER) {
      tail.keep();
    }
    new RecoveryJump(settings.files(), new UpgradeSnapshot(settings, binaryManager, launcher, logs))
        .before(binary, launch);
    if (launch.mode() == EtcdLaunch.Mode.RESTART) {
      new UpgradeSnapshot(settings, binaryManager, launcher, logs).makeFor(binary, launch);
    }
    return execute(
        binary,
        launch.mode().continues()
            ? binaryManager.settingsForData(binary)
            : binaryManager.settingsFor(binary),
        launch);
  }

  private Started execute(EtcdBinary binary, EtcdSettings with, EtcdLaunch launch)
      throws E2dException, IOException {
    logs.begin();
    List<String> arguments = new ArrayList<>(binaryManager.arguments(binary, with, launch));
    arguments.addAll(peerPort.restrict(with, launch));
    List<String> line = readOnly.arguments(arguments, launch);
    Process process = launcher.execute(line, settings.files().home(), logs.current());
    ChildProcess child = ChildProcess.started(process, launch.name());
    recordOrEnd(child);
    binaryManager.started(child.pid(), binary, with);
    if (launch.mode().continues()) {
      binaryManager.adoption().started();
    }
    LOGGER
        .atInfo()
        .addKeyValue("pid", process.pid())
        .addKeyValue("member", launch.name())
        .addKeyValue("mode", launch.mode())
        .addKeyValue("version", binary.version())
        .log("etcd is started");
    return new Started(child, line);
  }

  /**
   * Writes the PID file. If that fails, etcd is stopped, because commands and the next e2d process
   * might not find it.
   */
  private void recordOrEnd(ChildProcess child) throws E2dException {
    try {
      record.write(child.pid());
    } catch (E2dException e) {
      end(child);
      throw e;
    }
  }

  private static void end(ChildProcess child) {
    try {
      if (!child.end(END_TIMEOUT, ChildProcess.KILL_TIMEOUT)) {
        LOGGER.atError().addKeyValue("pid", child.pid()).log("etcd cannot be stopped");
      }
    } catch (InterruptedException e) {
      child.kill();
      Thread.currentThread().interrupt();
    }
  }
}
