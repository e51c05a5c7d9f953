package sh.crit.e2d.internal.snapshot;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.error.E2dException;

/**
 * Collects and verifies the files that a Kubernetes control plane needs in addition to etcd's data.
 * No message quotes their contents. May be called from any thread, and an interrupt cancels the
 * call.
 */
public interface ControlPlanes {
  /**
   * Reads the files of this machine.
   *
   * @param of the value of {@code companion.of}, or empty
   * @param extraPaths further files and directories
   */
  ControlPlaneFiles collect(String node, String of, List<Path> extraPaths);

  /** Reads an etcd database file. The result remains usable without the file. */
  Inspection inspect(Path database) throws E2dException;

  /** What the inspected etcd database requires of the control plane's files. */
  interface Inspection {
    boolean isKubernetes();

    /** Checks whether the files match the data in the database. */
    Verification verify(ControlPlaneFiles files);

    /**
     * Returns the instructions for restoring the control plane on a new machine.
     *
     * @param snapshot the exported snapshot file
     * @param directory the export's directory, which has the saved files below {@code files/}
     * @param etcdutl the binary that restores the snapshot
     */
    RestoreGuide guide(ControlPlaneFiles files, Path snapshot, Path directory, Path etcdutl);
  }

  /**
   * The result of verifying the files. Each entry is one line.
   *
   * @param failures empty if the files match the data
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
