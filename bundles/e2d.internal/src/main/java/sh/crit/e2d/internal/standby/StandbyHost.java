package sh.crit.e2d.internal.standby;

import java.util.List;
import java.util.concurrent.Future;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.operation.PreparedOperation;

/**
 * The node's settings, state and actions, which the core bundle provides to a {@link
 * StandbyControl}. Methods may be called from any thread.
 */
public interface StandbyHost {
  /** The client URL of this node's etcd. */
  String clientUrl();

  /** The URL of the cluster's own backup store ({@code snapshot.file}); empty if not set. */
  String ownStore();

  /** The URL of the primary's backup store (the {@code follow} setting); empty if not set. */
  String follow();

  /** The client URLs of the cluster that this node belongs to or joins. */
  List<String> endpoints();

  /** Whether this node's member was the leader at the last observation. */
  boolean leads();

  /** The names of the nodes that are paused or leaving, and so do not restart their etcd. */
  List<String> inactive();

  /** Whether etcd may be restarted: not while this node is paused, leaving or in a restore. */
  boolean mayRestart();

  /**
   * Restarts etcd between two steps of the node's control loop, without waiting for other nodes.
   */
  Future<Void> restart();

  /**
   * Plans to replace the cluster's data with a backup.
   *
   * @param last an action that runs after the backup has been verified, right before the other
   *     nodes are asked to stop
   */
  PreparedOperation restore(String backup, PreparedOperation.Action last) throws E2dException;
}
