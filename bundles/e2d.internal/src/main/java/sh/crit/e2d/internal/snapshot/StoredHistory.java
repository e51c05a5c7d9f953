package sh.crit.e2d.internal.snapshot;

import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;

/**
 * Reads a cluster's backups and recorded changes as one history, without restoring anything.
 *
 * <p>The history is the cluster's latest timeline, preceded by the timelines from which it was
 * restored or recovered, as far back as every revision is unambiguous. A gap separates any two
 * timelines.
 *
 * <p><b>Lifecycle, errors, cancellation</b> as {@link Backups}. <b>Threading.</b> Any thread may
 * open a {@link Reading}, which one thread uses and closes.
 */
public interface StoredHistory {

  /**
   * Lists this node's store.
   *
   * @param compacted the revision up to which the member has dropped its own history. If changes
   *     are recorded and have not reached it, this waits some seconds for them
   */
  Reading own(long clusterId, long compacted) throws E2dException;

  /** Lists the store of a primary, and reads the cluster that a restore from it would use. */
  Reading followed(String url) throws E2dException;

  /** The history as it was listed. Changes that turn out to be unreadable are removed from it. */
  interface Reading extends AutoCloseable {

    /** Returns the backups that are not known to be bad, in the order of their revisions. */
    List<FullBackup> backups();

    /**
     * Returns the ranges of revisions whose changes are stored, in order. There is a gap between
     * any two.
     */
    List<Stretch> recorded();

    /**
     * Passes consecutive revisions to the receiver until one is missing. Each stored chunk of
     * changes is checked first.
     *
     * @return the last revision that was passed; {@code after} if there was none
     */
    long changes(long after, long upTo, Receiver receiver) throws E2dException;

    /** Returns when the recording node received a revision; empty if it is not recorded. */
    Optional<Instant> time(long revision) throws E2dException;

    /** Returns the last revision that was recorded by this time; 0 for none. */
    long revisionAt(Instant time) throws E2dException;

    /** Writes the database of a backup. It may be used only after this has returned. */
    void unpack(FullBackup backup, OutputStream to, Consumer<String> progress) throws E2dException;

    /** Whether the store also has backups of clusters or timelines outside this history. */
    boolean hasOthers();

    /** Returns the damage and suspicious data that the reading has found so far, one line each. */
    List<String> problems();

    @Override
    void close();
  }

  /** Receives revisions. */
  interface Receiver {
    void revision(EtcdChanges.Revision revision) throws E2dException;
  }

  /**
   * A backup. Its database may have a few more revisions, and has etcd's history of that time.
   *
   * @param time the second in which the cluster was at that revision
   * @param bytes the size of its database, as far as that is known
   * @param whose its cluster and the node that made it, in words
   */
  record FullBackup(
      String id, long revision, Instant time, long timeline, long bytes, String whose) {}

  /** A range of revisions, excluding {@code after} and including {@code upTo}. */
  record Stretch(long after, long upTo) {}
}
