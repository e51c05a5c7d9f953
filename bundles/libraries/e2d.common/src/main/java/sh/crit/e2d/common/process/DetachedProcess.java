package sh.crit.e2d.common.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts a child process that outlives e2d. The child runs in its own session, so neither Ctrl-C
 * nor a signal to e2d's process group reaches it. It has a reduced environment, and no pipe to e2d,
 * because a pipe would break when e2d exits.
 */
public final class DetachedProcess {
  private static final Duration EXEC_TIMEOUT = Duration.ofSeconds(10);
  private static final long EXEC_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private DetachedProcess() {}

  /**
   * Starts the process, and waits until setsid has executed the binary or the process has exited.
   * If setsid is not installed, Ctrl-C stops the new process too.
   *
   * @param commandLine the binary and at least one argument
   * @param directory the working directory of the process
   * @param log the file to which the output is appended
   */
  public static Process start(
      List<String> commandLine, Path directory, Path log, SearchPath searchPath)
      throws IOException {
    List<String> detached = new ArrayList<>();
    // setsid does not fork unless it leads a process group, so the process ID stays the same.
    searchPath.find("setsid").map(Path::toString).ifPresent(detached::add);
    detached.addAll(commandLine);
    ProcessBuilder builder =
        new ProcessBuilder(detached)
            .directory(directory.toFile())
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .redirectErrorStream(true);
    ChildEnvironment.isolate(builder);
    Process process = builder.start();
    awaitExec(process, commandLine.get(1));
    return process;
  }

  private static void awaitExec(Process process, String argument) {
    long start = System.nanoTime();
    while (process.isAlive()
        && !isItself(process, argument)
        && System.nanoTime() - start < EXEC_TIMEOUT.toNanos()) {
      LockSupport.parkNanos(EXEC_POLL_NANOS);
    }
  }

  /**
   * Whether the process already runs the binary. A new process first runs the JDK's spawn helper,
   * which has other arguments, and then setsid. An argument is checked instead of the binary's
   * name, because the binary may be a script that executes another binary.
   */
  private static boolean isItself(Process process, String argument) {
    List<String> now = ProcessInfo.of(process.toHandle()).commandLine();
    if (now.isEmpty()) {
      // If the system does not show arguments, waiting would not help.
      return process.info().command().isEmpty();
    }
    return now.contains(argument) && !now.get(0).endsWith("/setsid");
  }
}
