package sh.crit.e2d.internal.runtime;

/**
 * The most recent part of e2d's log, wherever the log is written. An OSGi service.
 *
 * <p><b>Lifecycle.</b> Lives as long as the process. <b>Threading.</b> May be called from any
 * thread; returns at once. <b>Errors.</b> None.
 */
public interface RecentLog {
  /**
   * The latest entries at level INFO or above, in the format of {@code e2d.log}, without etcd's.
   */
  String text();
}
