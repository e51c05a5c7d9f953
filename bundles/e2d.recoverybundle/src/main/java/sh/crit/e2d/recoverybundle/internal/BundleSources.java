package sh.crit.e2d.recoverybundle.internal;

import java.util.Map;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.node.EffectiveConfiguration;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.spi.storage.Store;

/**
 * The sources of a recovery bundle's content. Thread-safe. The underlying OSGi services may come
 * and go.
 */
interface BundleSources {
  /**
   * The node that makes a recovery bundle.
   *
   * @param clusterId the cluster's ID; empty while the node has no cluster
   * @param due whether this node should make the scheduled bundles: it is the leader and knows of a
   *     backup
   * @param versions the versions of e2d, etcd and Java
   * @param plugins the versions of the files in {@code plugins/}
   */
  record Maker(
      String name,
      String clusterId,
      boolean due,
      Map<String, String> versions,
      Map<String, String> plugins) {}

  Maker node() throws E2dException;

  EffectiveConfiguration.Export configuration() throws E2dException;

  /**
   * Ensures that the backup store has all acknowledged writes, and returns its latest restore
   * point.
   */
  Snapshots.Target newest(Consumer<String> progress) throws E2dException;

  /** Copies the newest backup and its incremental backups to the given URL. */
  BackupView copy(String url, Consumer<String> progress) throws E2dException;

  Store open(String url) throws E2dException;
}
