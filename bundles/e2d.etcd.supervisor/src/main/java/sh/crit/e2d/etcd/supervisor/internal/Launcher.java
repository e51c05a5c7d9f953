package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.process.DetachedProcess;
import sh.crit.e2d.common.process.SearchPath;

/** Executes etcd so that it outlives e2d. */
final class Launcher {
  private static final Logger LOGGER = LoggerFactory.getLogger(Launcher.class);

  private final SearchPath searchPath;

  Launcher(SearchPath searchPath) {
    this.searchPath = searchPath;
  }

  /**
   * Executes a command line. Returns once the new process has exited, or has exec'd etcd.
   *
   * @param commandLine the binary and at least one argument
   * @param directory the working directory of the process
   * @param log the file to which its output is appended
   */
  Process execute(List<String> commandLine, Path directory, Path log) throws IOException {
    if (searchPath.find("setsid").isEmpty()) {
      LOGGER.warn("no setsid on PATH: a Ctrl-C that stops e2d will stop etcd as well");
    }
    return DetachedProcess.start(commandLine, directory, log, searchPath);
  }
}
