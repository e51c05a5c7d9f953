package sh.crit.e2d.launcher.internal.node;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.Preflight;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * The part of the {@link Preflight} checks that must pass before anything is written to a data
 * directory.
 */
public final class StartChecks {

  private StartChecks() {}

  /**
   * Runs the checks without changing anything.
   *
   * @throws E2dException if an e2d process already runs on the directory; STORAGE_UNUSABLE if
   *     another file is in the place of the control socket; BAD_CONFIGURATION if this process runs
   *     as root and the directory belongs to another user
   */
  public static void require(NodeFiles files) throws E2dException {
    // This check comes first: an e2d process that already runs explains the other problems.
    ProcessLock.requireFree(files);
    requireSocketPath(files);
    requireOwnDirectory(files);
  }

  static void requireSocketPath(NodeFiles files) throws E2dException {
    Optional<String> problem = Preflight.socketProblem(files);
    if (problem.isPresent()) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "launcher.socket",
          files.controlSocket().toString(),
          problem.get());
    }
  }

  private static void requireOwnDirectory(NodeFiles files) throws E2dException {
    Optional<String> problem = Preflight.ownerProblem(files);
    if (problem.isPresent()) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "launcher.owner",
          files.dataDir().toString(),
          "dataDir: " + problem.get());
    }
  }
}
