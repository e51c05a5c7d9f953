package sh.crit.e2d.internal.standby;

import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.snapshot.Backups;

/**
 * Controls one node's part in a standby setup, in which a standby cluster follows a primary cluster
 * through the primary's backup store.
 *
 * <p><b>Lifecycle.</b> The cluster's role is stored on disk and in etcd, so after one instance is
 * closed, the next one continues where it stopped.
 *
 * <p><b>Threading.</b> Methods may be called from any thread.
 */
public interface StandbyControl extends StandbyOperations, AutoCloseable {
  /** The local etcd, which starts read-only if the cluster's role requires it. */
  EtcdProcess process();

  /**
   * Returns the backups to restore from: the primary's for a standby, and otherwise {@code own}.
   */
  Backups backups(Backups own);

  /** Records which backup this node's etcd is about to be restored from. */
  void restoring(String backup, Path database, Backups.Fetched fetched) throws E2dException;

  /** Returns the cluster's role and state; empty if it is not a standby and has no standby. */
  Optional<StandbyView> view();

  /** Starts following the primary on a standby, or watching for a failover on a primary. */
  void start();

  /** Stops following or watching; etcd keeps running. */
  @Override
  void close();
}
