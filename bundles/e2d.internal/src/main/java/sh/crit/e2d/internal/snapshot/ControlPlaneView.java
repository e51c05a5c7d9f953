package sh.crit.e2d.internal.snapshot;

import java.util.List;

/**
 * The files of a control plane machine that were exported with a snapshot.
 *
 * @param directory its absolute path; empty if no files were exported
 * @param node the companion that saved the files
 * @param time when it saved them, ISO-8601 in UTC
 * @param problems why the files do not restore the control plane; empty if they fit the data
 * @param notes what was verified, and what else the operator must know
 * @param steps the remaining steps, as shell commands and comments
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
