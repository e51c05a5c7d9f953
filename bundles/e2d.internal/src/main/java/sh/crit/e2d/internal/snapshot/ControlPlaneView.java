package sh.crit.e2d.internal.snapshot;

import java.util.List;

/**
 * The files of a Kubernetes control plane machine that were exported with a snapshot.
 *
 * @param directory the absolute path of the export directory; empty if no files were exported
 * @param node the companion (the e2d node on that machine) that saved the files
 * @param time when the files were saved, ISO-8601 in UTC
 * @param problems why the files cannot restore the control plane; empty if they match etcd's data
 * @param notes what was verified, and what else the operator must know
 * @param steps the remaining steps of the restore, as shell commands and comments
 */
public record ControlPlaneView(
    String directory,
    String node,
    String time,
    List<String> problems,
    List<String> notes,
    List<String> steps) {
  public ControlPlaneView {
    problems = List.copyOf(problems);
    notes = List.copyOf(notes);
    steps = List.copyOf(steps);
  }
}
