package sh.crit.e2d.internal.snapshot;

import java.util.List;
import java.util.Optional;

/**
 * A state that was written as a snapshot file.
 *
 * @param file its absolute path
 * @param bytes its size
 * @param state the backup, or {@code ID@REVISION}
 * @param revision the last revision of that state; 0 if it is not known
 * @param time when that was written, ISO-8601 in UTC; empty if it is not known
 * @param raisedRevision the revision at which a cluster begins that is restored from the file
 * @param notes what else the operator must know, one line each
 * @param clusterId of the cluster whose data it holds; empty if it is not known
 * @param node the name of the node that made the backup; empty if it is not known
 * @param controlPlane the files of the control plane; empty unless they were requested
 */
public record ExportView(
    String file,
    long bytes,
    String state,
    long revision,
    String time,
    long raisedRevision,
    List<String> notes,
    String clusterId,
    String node,
    Optional<ControlPlaneView> controlPlane) {

  public ExportView {
    notes = List.copyOf(notes);
  }

  /** The same state with the files of the control plane. */
  public ExportView with(ControlPlaneView files) {
    return new ExportView(
        file,
        bytes,
        state,
        revision,
        time,
        raisedRevision,
        notes,
        clusterId,
        node,
        Optional.of(files));
  }
}
