package sh.crit.e2d.common.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Executes a program that outlives this one: in a session of its own, which neither Ctrl-C nor a
 * signal to our process group reaches; without a pipe to us, which would break; and with a reduced
 * environment.
 */
public final class DetachedProcess {
  private static final Duration EXEC_TIMEOUT = Duration.ofSeconds(10);
  private static final long EXEC_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private DetachedProcess() {}

  /**
   * Returns when the process has ended, or has become the program itself instead of the setsid that
   * executes it. Without a setsid, a Ctrl-C ends the program too.
   *
   * @param commandLine the program and at least one argument
   * @param directory its working directory
   * @param log appended to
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
   * Whether the process has become the program. Before, it is the JDK's helper, which has other
   * arguments, and then setsid. The program's name does not help: it may be a script that executes
   * another.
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
