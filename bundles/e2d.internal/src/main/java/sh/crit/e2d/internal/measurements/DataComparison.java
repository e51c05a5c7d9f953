package sh.crit.e2d.internal.measurements;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Compares the data of this node's member with that of the other voters.
 *
 * <p><b>Lifecycle.</b> The service is optional; without it, nothing is compared. <b>Threading.</b>
 * May be called from any thread. All methods return at once, and so must listeners. <b>Errors.</b>
 * None; data that cannot be compared counts as neither equal nor different. <b>Cancellation.</b> A
 * comparison continues even if nobody waits for it.
 */
public interface DataComparison {
  /**
   * Requests a comparison that begins after this call.
   *
   * @return the IDs of the local member and of all members with the same data; empty unless they
   *     are a majority of the voters
   */
  CompletableFuture<Set<Long>> compare();

  /**
   * Whether the last comparison found that a majority of the voters differs from the local member.
   */
  boolean isContradicted();

  /**
   * Whether the last comparison found any voters with different data, even if none has a majority.
   */
  boolean differs();

  /** Adds a listener, which is also notified of a contradiction that is still unresolved. */
  void addListener(Listener listener);

  void removeListener(Listener listener);

  /**
   * A member whose data is considered wrong: it differs from that of a majority of the voters, or
   * there was no majority and no voter has kept this member's version.
   */
  record Contradiction(long clusterId, long memberId, String name) {}

  /** Is notified of members whose data differs. */
  interface Listener {
    /**
     * Handles a contradiction that this node has confirmed.
     *
     * @return completes when the member may be removed; the caller waits some seconds for it
     */
    Future<?> confirmed(Contradiction contradiction);

    /**
     * Called when another node reports a difference, which is unconfirmed, or when a difference is
     * resolved.
     */
    void reported();
  }
}
