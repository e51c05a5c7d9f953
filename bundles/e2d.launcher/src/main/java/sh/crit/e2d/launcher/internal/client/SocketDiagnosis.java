package sh.crit.e2d.launcher.internal.client;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;

/** Explains why a control socket does not answer: e2d is either not running or unreachable. */
final class SocketDiagnosis {
  private static final Duration JUST_STARTED = Duration.ofMinutes(1);

  /** The directory in which packages install e2d. They also install a service that runs it. */
  private static final String INSTALLED = "/usr/lib/e2d";

  private static final String SERVICE =
      "systemctl start e2d starts e2d, journalctl -u e2d shows why it exited";

  private SocketDiagnosis() {}

  /**
   * Returns NOT_RUNNING if there is no e2d process, or UNREACHABLE if the process does not listen
   * (yet) or its files were deleted.
   *
   * @throws E2dException if it cannot be determined whether a process exists
   */
  static E2dException of(NodeFiles files, IOException cause) throws E2dException {
    Optional<ProcessHandle> recorded = recorded(files);
    if (recorded.isPresent()) {
      return unreachable(
          files,
          "the node in "
              + files.dataDir()
              + " runs (process "
              + recorded.get().pid()
              + ") but does not accept commands yet; if it is starting, try again in a few"
              + " seconds, and otherwise see "
              + files.logs(),
          cause);
    }
    Optional<ProcessHandle> lost = NodeProcesses.e2dProcesses(files).stream().findFirst();
    return lost.isPresent() ? lost(files, lost.get(), cause) : absent(files, cause);
  }

  private static E2dException lost(NodeFiles files, ProcessHandle e2d, IOException cause) {
    String why =
        Files.exists(files.controlSocket())
            ? "does not answer"
            : "its files were deleted, so commands cannot reach it";
    return unreachable(
        files,
        "the node in %s runs (process %d) but %s; bin/stop stops it"
            .formatted(files.dataDir(), e2d.pid(), why),
        cause);
  }

  private static E2dException absent(NodeFiles files, IOException cause) {
    boolean service = INSTALLED.equals(System.getProperty("e2d.home"));
    String etcd =
        NodeProcesses.etcds(files).stream()
            .findFirst()
            .map(process ->
                ", but its etcd is (process "
                    + process.pid()
                    + "); "
                    + (service ? SERVICE : "bin/start adopts it, bin/stop stops it"))
            .orElse("; " + (service ? SERVICE : "bin/start starts it"));
    return new E2dException(
        ErrorCode.NOT_RUNNING,
        "client.connect",
        files.controlSocket().toString(),
        "e2d is not running for " + files.dataDir() + etcd,
        cause);
  }

  /**
   * Returns the error for a socket that exists but does not answer in time.
   *
   * @param taken whether the request was accepted
   */
  static E2dException unresponsive(NodeFiles files, boolean taken, IOException cause)
      throws E2dException {
    Optional<ProcessHandle> process =
        recorded(files).or(() -> NodeProcesses.e2dProcesses(files).stream().findFirst());
    String pid = process.map(handle -> " (process " + handle.pid() + ")").orElse("");
    if (process.map(NodeProcesses::suspended).orElse(false)) {
      String message =
          "the node in %s%s does not answer: it is suspended; resume it with kill -CONT %d"
              .formatted(files.dataDir(), pid, process.get().pid());
      return unreachable(files, message, cause);
    }
    String what = taken ? "has accepted the request but not answered it" : "does not answer";
    return unreachable(
        files,
        "the node in %s%s %s; see %s, or wait longer with --timeout"
            .formatted(files.dataDir(), pid, what, files.logs()),
        cause);
  }

  private static E2dException unreachable(NodeFiles files, String message, IOException cause) {
    return new E2dException(
        ErrorCode.UNREACHABLE, "client.connect", files.controlSocket().toString(), message, cause);
  }

  /** Whether an e2d process was started moments ago, so that its socket may not be open yet. */
  static boolean hasJustStarted(NodeFiles files) throws E2dException {
    return recorded(files)
        .filter(e2d -> !NodeProcesses.suspended(e2d))
        .flatMap(e2d -> e2d.info().startInstant())
        .filter(start -> start.plus(JUST_STARTED).isAfter(Instant.now()))
        .isPresent();
  }

  private static Optional<ProcessHandle> recorded(NodeFiles files) throws E2dException {
    try {
      return NodeProcesses.recordedE2d(files);
    } catch (IOException e) {
      throw NodeProcesses.unreadable("client.connect", files.e2dPid(), e);
    }
  }
}
