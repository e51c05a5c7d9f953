package sh.crit.e2d.api.service;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.api.error.E2dException;

/**
 * The running e2d process, through which a plugin observes the cluster.
 *
 * <p><b>Lifecycle.</b> Every node registers this OSGi service, and so does every companion (an e2d
 * process that serves an etcd cluster which it does not run). A component gets the service with
 * {@code @Reference}, and is recreated when a new configuration replaces the service.
 *
 * <p><b>Threading.</b> Any thread may call any method. A call blocks for up to a few seconds.
 *
 * <p><b>Errors.</b> Only {@link #members} throws if etcd is unreachable. The other methods report
 * that in their result.
 */
@ProviderType
public interface Appliance {
  /** Returns the state of this node and its cluster. */
  StatusView status();

  /**
   * Asks each member of the cluster for its status.
   *
   * @throws E2dException with {@code NO_QUORUM} or {@code UNREACHABLE} if no quorum answers
   */
  List<MemberView> members() throws E2dException;

  /** Runs the checks of {@code e2d health} on this node. */
  HealthView health();
}
