package sh.crit.e2d.internal.etcd.process;

import sh.crit.e2d.api.error.E2dException;

/**
 * Shrinks the database file of the local member while its etcd is stopped.
 *
 * <p><b>Lifecycle</b> as {@link EtcdProcess}. <b>Threading.</b> Any thread; one {@link #run} at a
 * time. <b>Errors.</b> {@link E2dException}. After a failure, and after the death of e2d at any
 * moment, the member has either its previous database or the complete new one. <b>Cancellation.</b>
 * By {@link #abandon} or by interrupting the thread.
 */
public interface Defragmenter {
  /**
   * Checks that {@link #run} has all that it needs. Changes nothing, so etcd may still be running.
   *
   * @param inUse the bytes of the database that will remain
   * @throws E2dException STORAGE_UNUSABLE if there is no space for a copy of the database;
   *     otherwise ETCD_MISSING if the defragmentation tool is missing
   */
  void check(long inUse) throws E2dException;

  /**
   * Defragments the database. There is no time limit as long as it makes progress.
   *
   * @throws E2dException PRECONDITION_FAILED if etcd runs, CANCELLED, STORAGE_UNUSABLE, FAILED
   */
  void run() throws E2dException;

  /**
   * Makes a {@link #run} in progress fail at once. Does nothing if there is none.
   *
   * @param why the reason, for the message of that failure
   */
  void abandon(String why);
}
