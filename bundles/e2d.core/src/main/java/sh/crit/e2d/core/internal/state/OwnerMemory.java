package sh.crit.e2d.core.internal.state;

import java.util.Set;

/**
 * Saves what a node must know, before it can read its backup store, about the cluster that owns
 * that store. Calls block.
 */
public interface OwnerMemory {
  /**
   * The saved knowledge.
   *
   * @param store a digest of the store's URL; empty without a store
   * @param cluster the cluster ID of this node's data
   * @param servedMillis see {@link sh.crit.e2d.internal.owner.Claimant.Past}
   * @param startedMillis likewise
   * @param replacedBy the cluster that has replaced this one as the owner, which keeps this data
   *     from starting until an operator intervenes; or empty
   * @param stopped whether a majority of the voters has found that the cluster must stop
   * @param home the address and fingerprint with which this data last owned the store; or empty
   * @param outranked the other clusters whose nodes were reachable while this cluster served as the
   *     owner
   * @param coldStartMillis when etcd last started without a running quorum, if the store is a
   *     directory; or 0. It is kept because the directory that allowed the start may have been an
   *     empty mount point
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

    /** For data of which nothing else is known. */
    public static Content of(String store, long cluster, String home) {
      return new Content(store, cluster, 0, 0, "", false, home, Set.of(), 0);
    }

    /** Whether the cluster was replaced while it served. */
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
     * Returns a copy without the times and the successor that would keep the cluster from starting.
     */
    public Content cleared() {
      return withTimes(0, 0).withSuccessor("", false);
    }
  }

  Content load();

  /**
   * Whether the launcher has started etcd without a running quorum, and etcd has had none since.
   */
  boolean isStartedFirst();

  /**
   * Saves the content. A failure is only logged, because the store is then asked again.
   *
   * @param startedFirst whether {@link #isStartedFirst} still holds
   */
  void save(Content content, boolean startedFirst);
}
