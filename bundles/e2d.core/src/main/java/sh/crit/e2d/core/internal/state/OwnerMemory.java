package sh.crit.e2d.core.internal.state;

import java.util.Set;

/**
 * Saves locally what a node knows about the cluster that owns its backup store. The node needs this
 * information before it can read the store. Calls block.
 */
public interface OwnerMemory {
  /**
   * The saved information.
   *
   * @param store a digest of the store's URL; empty without a store
   * @param cluster the cluster ID of this node's data
   * @param servedMillis see {@link sh.crit.e2d.ownership.node.Participant.Past}
   * @param startedMillis see the same record
   * @param replacedBy the cluster that has replaced this one as the store's owner, or empty. If
   *     set, etcd does not start on this data until an operator intervenes
   * @param stopped whether a majority of the voters has found that the cluster must stop
   * @param home the address and fingerprint that this node had when its cluster last owned the
   *     store; or empty
   * @param outranked the other clusters whose nodes were reachable while this cluster served as the
   *     owner
   * @param coldStartMillis when etcd last started without a running quorum, if the store is a
   *     directory; or 0. The time is kept because the store check before that start may have seen
   *     only an empty mount point
   */
  record Content(
      String store,
      long cluster,
      long servedMillis,
      long startedMillis,
      String replacedBy,
      boolean stopped,
      String home,
      Set<Long> outranked,
      long coldStartMillis) {
    public static final Content NONE = of("", 0, "");

    /** Returns a content with only these three values set. */
    public static Content of(String store, long cluster, String home) {
      return new Content(store, cluster, 0, 0, "", false, home, Set.of(), 0);
    }

    /** Whether another cluster took over the store while this cluster was still serving. */
    public boolean hasServedThrough() {
      return servedMillis == Long.MAX_VALUE;
    }

    public Content withTimes(long served, long started) {
      return new Content(
          store, cluster, served, started, replacedBy, stopped, home, outranked, coldStartMillis);
    }

    public Content withSuccessor(String successor, boolean stops) {
      return new Content(
          store,
          cluster,
          servedMillis,
          startedMillis,
          successor,
          stops,
          home,
          outranked,
          coldStartMillis);
    }

    public Content servedAt(String here, Set<Long> beside) {
      return new Content(
          store,
          cluster,
          servedMillis,
          startedMillis,
          replacedBy,
          stopped,
          here,
          beside,
          coldStartMillis);
    }

    public Content withColdStart(long millis) {
      return new Content(
          store,
          cluster,
          servedMillis,
          startedMillis,
          replacedBy,
          stopped,
          home,
          outranked,
          millis);
    }

    /**
     * Returns a copy without the values that would keep the cluster from starting: the served and
     * started times, the replacing cluster, and the stop decision.
     */
    public Content cleared() {
      return withTimes(0, 0).withSuccessor("", false);
    }
  }

  Content load();

  /**
   * Whether e2d's launcher has started etcd early, without a running quorum, and etcd has not had a
   * quorum since.
   */
  boolean isStartedFirst();

  /**
   * Saves the content. A failure is only logged, because the node can read the store again.
   *
   * @param startedFirst whether {@link #isStartedFirst} is still true
   */
  void save(Content content, boolean startedFirst);
}
