package sh.crit.e2d.internal.measurements;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Compares the data of this node's member with that of the other voters.
 *
 * <p><b>Lifecycle.</b> Optional: without it, nothing is compared. <b>Threading.</b> Any thread; all
 * methods return at once, and so must listeners. <b>Errors.</b> None; data that cannot be compared
 * counts as neither equal nor different. <b>Cancellation.</b> A comparison continues even if nobody
 * waits for it.
 */
public interface DataComparison {
  /**
   * Asks for a comparison that begins after this call.
   *
   * @return the IDs of the members that have the same data as this one, including itself; empty
   *     unless they are a majority of the voters
   */
  CompletableFuture<Set<Long>> compare();

  /** Whether a majority of the voters has other data than this node's member, as last seen. */
  boolean isContradicted();

  /** Whether any voters have different data, with or without a majority, as last seen. */
  boolean differs();

  /** Adds a listener, which is also notified of a contradiction that is still unresolved. */
  void addListener(Listener listener);

  void removeListener(Listener listener);

  /**
   * A member whose data differs from that of a majority of the voters, or was given up in a
   * dispute.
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
     * Called when another node reports a difference, which need not be true, or when a difference
     * has ended.
     */
    void reported();
  }
}
