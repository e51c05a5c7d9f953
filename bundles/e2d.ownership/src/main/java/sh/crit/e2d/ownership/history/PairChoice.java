package sh.crit.e2d.ownership.history;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.ownership.ClusterInstance;

/** From which of their two stores empty nodes restore, or why they do not. */
public enum PairChoice {
  /** Both stores are empty, so a new cluster may be bootstrapped. */
  NOTHING,
  FIRST,
  SECOND,
  /** A store cannot be used, and may have later data than the other. */
  UNUSABLE,
  /** The state in one store needs the operator's choice anyway. */
  DOUBTED,
  /** Neither state is a continuation of the other. */
  DIFFERENT;

  /** What a store offers for a restore. */
  public sealed interface Stock {}

  /** The store has no state to offer. */
  public enum Lack implements Stock {
    EMPTY,
    /** The store cannot be read or written, or has only unusable backups. */
    FAILS
  }

  /**
   * The latest state of a store's history.
   *
   * @param ancestors the clusters from which that cluster was restored
   * @param begunMillis when the state's full backup began
   * @param reachedMillis the time of the state's last write
   * @param authVersion the version of the state's users and roles
   * @param leasesMillis when the store's record of leases was written
   * @param doubted whether the store alone would wait for the operator
   */
  public record Latest(
      ClusterInstance cluster,
      List<ClusterInstance> ancestors,
      long revision,
      long begunMillis,
      long reachedMillis,
      long authVersion,
      long leasesMillis,
      boolean doubted)
      implements Stock {
    private static final Comparator<Latest> BY_USERS_AND_LEASES =
        Comparator.comparingLong(Latest::authVersion).thenComparingLong(Latest::leasesMillis);

    /**
     * Whether this state continues the other. It does not if the other was made later, as after a
     * takeover or a rollback that only the other store knows of.
     */
    private boolean continues(Latest other) {
      if (cluster.isSame(other.cluster)) {
        // Users and leases change without a new revision.
        return revision == other.revision
            ? BY_USERS_AND_LEASES.compare(this, other) >= 0
            : revision > other.revision
                && other.begunMillis <= reachedMillis
                && other.authVersion <= authVersion;
      }
      boolean descends =
          cluster.isRecoveredFrom(other.cluster)
              || (!cluster.cluster().equals(other.cluster.cluster())
                  && ancestors.stream()
                      .anyMatch(each -> each.cluster().equals(other.cluster.cluster())));
      return descends && other.reachedMillis <= reachedMillis;
    }
  }

  /** Decides. Timeline numbers are not compared, because each store counts its own. */
  public static PairChoice of(Stock first, Stock second) {
    if (first == Lack.FAILS || second == Lack.FAILS) {
      return UNUSABLE;
    }
    if (Stream.of(first, second)
        .anyMatch(each -> each instanceof Latest state && state.doubted())) {
      return DOUBTED;
    }
    if (first instanceof Latest one && second instanceof Latest other) {
      if (one.continues(other)) {
        return FIRST;
      }
      return other.continues(one) ? SECOND : DIFFERENT;
    }
    if (first instanceof Latest) {
      return FIRST;
    }
    return second instanceof Latest ? SECOND : NOTHING;
  }
}
