package sh.crit.e2d.internal.snapshot;

import java.util.List;
import java.util.Optional;

/**
 * The result of exporting backed-up data as an etcd snapshot file.
 *
 * @param file the absolute path of the file
 * @param bytes the size of the file
 * @param state what was exported: a backup's ID, or {@code ID@REVISION}
 * @param revision the last exported revision; 0 if it is not known
 * @param time when that revision was written, ISO-8601 in UTC; empty if it is not known
 * @param raisedRevision the revision at which a cluster starts if it is restored from the file
 * @param notes what else the operator must know, one line each
 * @param clusterId the ID of the cluster whose data the file holds; empty if it is not known
 * @param node the name of the node that made the backup; empty if it is not known
 * @param controlPlane the files of the Kubernetes control plane; empty unless they were requested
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

  /** Returns a copy with the files of the control plane. */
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
