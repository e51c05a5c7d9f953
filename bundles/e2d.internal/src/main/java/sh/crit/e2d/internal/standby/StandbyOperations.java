package sh.crit.e2d.internal.standby;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.operation.PreparedOperation;

/** Plans the operations that turn a standby cluster into a primary, or the reverse. */
public interface StandbyOperations {

  /**
   * Plans a failover. With {@code force}, the failover does not wait for the other cluster or its
   * backup store.
   */
  PreparedOperation failover(boolean force) throws E2dException;

  /**
   * Plans to make this cluster a standby that follows the backup store at the URL. An empty URL
   * selects the store of this cluster's primary, or of the cluster that has taken over from it.
   */
  PreparedOperation follow(String url) throws E2dException;

  /** Whether this node has the data of a standby; never blocks. */
  boolean isStandby();
}
