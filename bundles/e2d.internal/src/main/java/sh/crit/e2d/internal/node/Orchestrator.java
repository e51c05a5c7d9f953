package sh.crit.e2d.internal.node;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.PodSet;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;

/**
 * Reads and evicts the pods of the StatefulSet that {@code discovery.matches} specifies. The caller
 * makes all decisions.
 *
 * <p><b>Lifecycle.</b> The service may come and go at any time. <b>Threading.</b> May be called
 * from any thread; calls block. <b>Errors.</b> {@link E2dException}, without secrets.
 * <b>Cancellation.</b> Calls end by the query's deadline and when interrupted.
 */
public interface Orchestrator {
  /** The current StatefulSet; empty if the query specifies none, or if it is being deleted. */
  Optional<PodSet> read(Query query) throws E2dException;

  /**
   * Evicts exactly this pod, never a later one of the same name. The pod is terminating or gone
   * when this returns.
   *
   * @throws E2dException REFUSED_FOR_NOW if the disruption budget forbids the eviction; after
   *     UNREACHABLE, the pod may still have been evicted
   */
  void evict(Query query, PodSet.Pod pod) throws E2dException;
}
