package sh.crit.e2d.launcher.internal.node;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;

/** Starts e2d in the background, and waits until it serves or reports what it waits for. */
public final class Starter {
  private final InstallLayout layout;
  private final NodeFiles files;
  private final DataLocation location;
  private final Consumer<String> say;
  private final ControlClient client;

  /**
   * Starts nothing yet.
   *
   * @param layout the installation of e2d
   * @param say receives a line for each condition that the start waits for
   */
  public Starter(InstallLayout layout, ConfigurationChecker.Checked node, Consumer<String> say) {
    this.location = node.location();
    this.layout = layout;
    this.files = node.files();
    this.say = say;
    this.client = new ControlClient(files);
  }

  /** The status of an e2d process that already runs. */
  public Optional<Readiness> alreadyRunning() throws E2dException {
    return Readiness.ask(client).or(() -> new StartWait(files).status(location::awaited));
  }

  /**
   * Starts e2d.
   *
   * @param late whether the node's data is not in place yet, so that nothing may be written to the
   *     data directory
   * @return the state that the node reached
   * @throws E2dException if e2d exited, with its last output and its exit code
   */
  public Readiness start(ConfigurationChoice choice, boolean late)
      throws E2dException, InterruptedException {
    Process process = launch(choice, late);
    String e2d = "e2d (process " + process.pid() + ")";
    StartMonitor watch = new StartMonitor(say, System.nanoTime());
    StartWork work = new StartWork(process.toHandle());
    while (!process.waitFor(watch.pause(System.nanoTime()).toNanos(), TimeUnit.NANOSECONDS)) {
      Optional<Readiness> now = alreadyRunning();
      if (now.isPresent()) {
        if (work.advances(now.get(), System.nanoTime())) {
          watch.progressed(System.nanoTime());
        }
        if (watch.isOver(now.get(), System.nanoTime())) {
          return now.get();
        }
      } else if (watch.isUnresponsiveTooLong(e2d + " is starting", System.nanoTime())) {
        throw new E2dException(
            ErrorCode.UNREACHABLE,
            "launcher.start",
            files.dataDir().toString(),
            "%s runs but has not answered for %d s; see %s"
                .formatted(e2d, StartMonitor.TIMEOUT.toSeconds(), files.logs()));
      }
    }
    if (late) {
      throw new E2dException(
          ErrorCode.FAILED,
          "launcher.start",
          files.dataDir().toString(),
          e2d + " exited with code " + process.exitValue() + "; start it again to see why");
    }
    throw ended(process.exitValue());
  }

  /** The file with the process's output before logging is set up, including why a start failed. */
  private Path boot() {
    return files.logs().resolve("boot.log");
  }

  /** Starts e2d in its own session, so that closing the terminal does not stop it. */
  private Process launch(ConfigurationChoice choice, boolean late) throws E2dException {
    List<String> command = new ArrayList<>();
    sessionLeader(System.getenv()).ifPresent(program -> command.add(program.toString()));
    command.add(layout.program().toString());
    command.add("run");
    command.add("--background");
    choice.file().ifPresent(file -> command.addAll(List.of("-c", file.toString())));
    try {
      if (!late) {
        ProcessLock.createDirectories(files);
        Files.createDirectories(files.logs());
      }
      ProcessBuilder builder = new ProcessBuilder(command);
      builder.directory(layout.home().toFile());
      builder.redirectInput(new File("/dev/null"));
      builder.redirectErrorStream(true);
      builder.redirectOutput(late ? Redirect.DISCARD : Redirect.to(boot().toFile()));
      return builder.start();
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "launcher.start",
          files.home().toString(),
          "e2d cannot be started: " + FileErrors.fileAndReason(e) + "; see dataDir",
          e);
    }
  }

  /**
   * Finds setsid on the PATH. setsid forks only if it is a process group leader, which it is not
   * here, so e2d keeps the ID of the launched process. The node also runs without setsid, but then
   * receives a Ctrl-C from the terminal.
   */
  private static Optional<Path> sessionLeader(Map<String, String> environment) {
    for (String directory : environment.getOrDefault("PATH", "/usr/bin:/bin").split(":", -1)) {
      Path program = Path.of(directory.isEmpty() ? "." : directory, "setsid");
      if (Files.isExecutable(program)) {
        return Optional.of(program);
      }
    }
    return Optional.empty();
  }

  private E2dException ended(int exitCode) {
    String message = ExitExplanation.ofSignal(exitCode);
    if (message.isEmpty()) {
      message = "e2d exited immediately with code " + exitCode + "; see " + files.logs();
      try {
        List<String> words = ExitExplanation.of(boot());
        if (!words.isEmpty()) {
          message = String.join(System.lineSeparator(), words);
        }
      } catch (IOException e) {
        message += " (" + e.getMessage() + ")";
      }
    }
    ErrorCode code =
        exitCode == ErrorCode.BAD_CONFIGURATION.exitCode()
            ? ErrorCode.BAD_CONFIGURATION
            : ErrorCode.FAILED;
    return new E2dException(code, "launcher.start", files.dataDir().toString(), message);
  }
}
