package sh.crit.e2d.internal.operation;

import java.util.List;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;

/**
 * Plans the operation that restores deleted keys.
 *
 * <p><b>Lifecycle.</b> A plan is cached for a while, so that its confirmation applies to the same
 * data, which need not be read again. <b>Threading.</b> May be called from any thread; a call is
 * refused while another is running. <b>Cancellation.</b> An interrupt stops the work between two
 * transactions.
 */
public interface Undeletions {
  /**
   * Plans the operation.
   *
   * @param confirming whether the operator is confirming a plan, which is then reused if it is
   *     still cached
   */
  PreparedOperation prepare(
      Operation.Undelete operation, boolean confirming, Target target, Consumer<String> progress)
      throws E2dException;

  /**
   * The cluster to which the restored keys are written.
   *
   * @param revision its revision when the operation arrived
   * @param endpoints the client URLs of its members
   * @param space the bytes that the fullest member can take before it reaches its quota
   */
  record Target(long clusterId, long revision, List<String> endpoints, long space) {
    public Target {
      endpoints = List.copyOf(endpoints);
    }
  }
}
