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
   * Returns the status from the last request that any code in this e2d process sent to a member.
   * Returns at once, and sends no request.
   *
   * @return empty if the member gave no answer then, or was never asked
   */
  Optional<EtcdCluster.MemberStatus> lastStatus(String endpoint);

  /**
   * Reads some of a member's metrics.
   *
   * @param prefixes how the names of the wanted ones begin
   * @param silence how long the member may send nothing
   * @return their lines in Prometheus' text format
   * @throws E2dException UNREACHABLE, also if the member serves no metrics at this URL
   */
  List<String> metrics(String endpoint, List<String> prefixes, Duration silence)
      throws E2dException;

  /**
   * Checks whether the member itself is the cause of a missing status. Uses a new connection and no
   * login, because a login needs a quorum.
   */
  Reaction reaction(String endpoint, Duration deadline);

  /**
   * Checks a member's reaction over the connection of the previous call, if that is still open,
   * because a member at its open-file limit accepts no new connection. A broken network looks like
   * {@link Reaction#STUCK} here.
   */
  Reaction lastingReaction(String endpoint, Duration deadline);

  /** The outcome of a request for a member's status. */
  enum Reaction {
    /** The member has answered from its database. A refusal alone does not count. */
    ANSWER,
    /** The member was connected and this process was ready for the answer, but none came. */
    SILENCE,
    /**
     * No answer came, although the member has accepted the request. etcd accepts none before its
     * start is complete.
     */
    STUCK,
    /** The network, TLS or this process has failed, or the member has refused every question. */
    UNKNOWN
  }
}
