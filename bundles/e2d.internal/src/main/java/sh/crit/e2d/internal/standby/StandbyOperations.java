package sh.crit.e2d.internal.standby;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.operation.PreparedOperation;

/** Plans the operations that change a cluster's role. */
public interface StandbyOperations {

  /** Plans a failover; with force it does not wait for the other cluster or its store. */
  PreparedOperation failover(boolean force) throws E2dException;

  /**
   * Plans to follow a store. An empty URL means the store of the cluster's successor or primary.
   */
  PreparedOperation follow(String url) throws E2dException;

  /** Whether this node has the data of a standby; never blocks. */
  boolean isStandby();
}
