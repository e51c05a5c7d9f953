package sh.crit.e2d.internal.standby;

import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.snapshot.Backups;

/**
 * Controls one node's role in a standby setup.
 *
 * <p><b>Lifecycle.</b> The cluster's role is stored on disk and in etcd, so the next instance
 * continues where a closed one has stopped.
 *
 * <p><b>Threading.</b> Methods may be called from any thread.
 */
public interface StandbyControl extends StandbyOperations, AutoCloseable {
  /** The local etcd, which starts read-only if the cluster's role requires it. */
  EtcdProcess process();

  /** The backups to restore: those of the followed store for a standby, and otherwise its own. */
  Backups backups(Backups own);

  /** Records the backup that this node is about to start with. */
  void restoring(String backup, Path database, Backups.Fetched fetched) throws E2dException;

  /** The cluster's role in a standby setup; empty if it neither has nor is a standby. */
  Optional<StandbyView> view();

  /** Starts to follow the primary, or to watch for a failover. */
  void start();

  /** Stops following or watching; etcd keeps running. */
  @Override
  void close();
}
