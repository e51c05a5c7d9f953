package sh.crit.e2d.internal.runtime;

/**
 * The end of e2d's log, wherever that is written to. An OSGi service.
 *
 * <p><b>Lifecycle.</b> As that of the process. <b>Threading.</b> Any thread; returns at once.
 * <b>Errors.</b> None.
 */
public interface RecentLog {
  /** The last entries from the level INFO up, in the format of {@code e2d.log}, without etcd's. */
  String text();
}
