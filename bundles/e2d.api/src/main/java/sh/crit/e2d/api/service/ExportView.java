package sh.crit.e2d.api.service;

import java.util.List;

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
 */
public record ExportView(
    String file,
    long bytes,
    String state,
    long revision,
    String time,
    long raisedRevision,
    List<String> notes) {

  public ExportView {
    notes = List.copyOf(notes);
  }
}
