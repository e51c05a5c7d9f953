package sh.crit.e2d.internal.standby;

import java.util.List;
import java.util.concurrent.Future;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.operation.PreparedOperation;

/** What a {@link StandbyControl} needs from core. Methods may be called from any thread. */
public interface StandbyHost {
  /** The client URL of this node's etcd. */
  String clientUrl();

  /** The value of {@code snapshot.file}; empty for none. */
  String ownStore();

  /** The value of {@code follow}; empty for none. */
  String follow();

  /** The client URLs of the cluster that this node belongs to or joins. */
  List<String> endpoints();

  /** Whether this node's member was the leader at the last observation. */
  boolean leads();

  /** The names of the nodes that are paused or leaving, and so do not restart their etcd. */
  List<String> inactive();

  /** False while this node is paused, leaves, or takes part in a restore. */
  boolean mayRestart();

  /** Restarts etcd between two of the node's own steps, without waiting for the other nodes. */
  Future<Void> restart();

  /**
   * Plans to replace the cluster's data by a backup.
   *
   * @param last runs when the backup is verified, right before the other nodes are asked to stop
   */
  PreparedOperation restore(String backup, PreparedOperation.Action last) throws E2dException;
}
