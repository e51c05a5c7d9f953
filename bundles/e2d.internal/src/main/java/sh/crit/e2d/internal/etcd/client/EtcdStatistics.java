package sh.crit.e2d.internal.etcd.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;

/**
 * Figures of members, for monitoring.
 *
 * <p><b>Lifecycle.</b> As that of {@link EtcdCluster}. <b>Threading.</b> Any thread. <b>Errors.</b>
 * See the methods. <b>Cancellation.</b> Interrupt the thread.
 */
public interface EtcdStatistics {
  /**
   * The status that a member gave when it was last asked, by anybody in this e2d process. Returns
   * at once, and asks nobody.
   *
   * @return empty if it gave no answer then, or was never asked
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
   * Finds out whether a member is to blame for a missing status. Asks over a new connection and
   * without a login, because a login needs a quorum.
   */
  Reaction reaction(String endpoint, Duration deadline);

  /**
   * The same over the connection of the last such call, if that is still open. A member at its
   * limit of open files accepts no other. A broken network looks like {@link Reaction#STUCK} here.
   */
  Reaction lastingReaction(String endpoint, Duration deadline);

  /** What became of a request for a member's status. */
  enum Reaction {
    /** It has answered from its database. A refusal alone does not count. */
    ANSWER,
    /** It was connected, this process was ready for its answer, and none came. */
    SILENCE,
    /**
     * The same, although it has taken the request. etcd takes none before its start is complete.
     */
    STUCK,
    /** The network, TLS or this process has failed, or the member has refused every question. */
    UNKNOWN
  }
}
