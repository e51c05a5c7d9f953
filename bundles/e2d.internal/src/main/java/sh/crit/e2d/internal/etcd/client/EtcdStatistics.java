package sh.crit.e2d.internal.etcd.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;

/**
 * Reads statistics of members, for monitoring.
 *
 * <p><b>Lifecycle.</b> As that of {@link EtcdCluster}. <b>Threading.</b> Any thread. <b>Errors.</b>
 * See the methods. <b>Cancellation.</b> Interrupt the thread.
 */
public interface EtcdStatistics {
  /**
   * Returns the result of the last status request that any code in this e2d process sent to a
   * member. Returns at once, and sends no request.
   *
   * @return empty if the member did not answer that request, or was never asked
   */
  Optional<EtcdCluster.MemberStatus> lastStatus(String endpoint);

  /**
   * Reads some of a member's metrics.
   *
   * @param prefixes the name prefixes of the metrics to read
   * @param silence how long the member may send nothing before the call fails
   * @return the matching lines in Prometheus' text format
   * @throws E2dException UNREACHABLE, also if the member serves no metrics at this URL
   */
  List<String> metrics(String endpoint, List<String> prefixes, Duration silence)
      throws E2dException;

  /**
   * Probes a member that has returned no status, to find out whether the member itself is at fault.
   * Uses a new connection and no login, because a login needs a quorum.
   */
  Reaction reaction(String endpoint, Duration deadline);

  /**
   * Like {@code reaction}, but reuses the connection of the previous call if it is still open,
   * because a member at its open-file limit accepts no new connection. A broken network therefore
   * looks like {@link Reaction#STUCK}.
   */
  Reaction lastingReaction(String endpoint, Duration deadline);

  /** The outcome of a request for a member's status. */
  enum Reaction {
    /** The member has answered from its database. A refusal alone does not count. */
    ANSWER,
    /** The member accepted the connection but sent nothing, although this process was listening. */
    SILENCE,
    /**
     * The member accepted the request but did not answer. This shows that etcd has finished
     * starting, because it accepts no request before that.
     */
    STUCK,
    /** The network, TLS or this process has failed, or the member has refused every request. */
    UNKNOWN
  }
}
