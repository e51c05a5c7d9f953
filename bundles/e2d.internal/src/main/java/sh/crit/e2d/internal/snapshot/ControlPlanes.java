package sh.crit.e2d.internal.snapshot;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.error.E2dException;

/**
 * Knows which files a Kubernetes control plane needs in addition to etcd's data. No message quotes
 * their contents. Any thread may call, and an interrupt cancels the call.
 */
public interface ControlPlanes {
  /**
   * Reads the files of this machine.
   *
   * @param of the value of {@code companion.of}, or empty
   * @param extraPaths further files and directories
   */
  ControlPlaneFiles collect(String node, String of, List<Path> extraPaths);

  /** Reads a database file. The result does not need the file any more. */
  Inspection inspect(Path database) throws E2dException;

  /** What one state of etcd requires of the files. */
  interface Inspection {
    boolean isKubernetes();

    /** Tests whether the files fit this state. */
    Verification verify(ControlPlaneFiles files);

    /**
     * Describes the restore on a new machine.
     *
     * @param snapshot the exported snapshot file
     * @param directory the export's directory, which has the saved files below {@code files/}
     * @param etcdutl the binary that restores the snapshot
     */
    RestoreGuide guide(ControlPlaneFiles files, Path snapshot, Path directory, Path etcdutl);
  }

  /**
   * The result of a test. Each text is one line.
   *
   * @param failures empty if the files fit the data
   * @param notes what was verified, and what the operator must keep elsewhere
   */
  record Verification(List<String> failures, List<String> notes) {}

  /**
   * The steps that remain after an export.
   *
   * @param lines shell commands and comments, to be printed unchanged
   * @param generated files to write into the export's directory, by name
   */
  record RestoreGuide(List<String> lines, Map<String, String> generated) {}
}
