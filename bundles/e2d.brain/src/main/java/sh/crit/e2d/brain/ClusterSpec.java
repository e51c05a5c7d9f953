package sh.crit.e2d.brain;

import java.time.Duration;

/**
 * The cluster that the operator wants, and the timeouts of decisions.
 *
 * @param requiredClusterSize 1, 3, 5 or 7
 * @param clusterToken separates clusters whose nodes can reach each other
 * @param bootstrapTimeout how long the node looks for a cluster before it asks for its operator
 * @param healthTimeout how long a member may be unreachable before the cluster removes it
 * @param presence a peer not heard for this long is not present, which does not mean that it is
 *     dead
 * @param hasDataOfAnotherMachine whether this node's data may come from another machine
 * @param readingLifetime a reading of the cluster older than this proves nothing any more
 * @param operatorRecovers whether a cluster that has lost the majority of its data waits for its
 *     operator, instead of recovering automatically
 * @param sendsBackups whether nodes send each other backups that not all of them can read
 * @param heals whether the node acts on unhealthy members, instead of only warning about them
 * @param zone the configured zone of this node; empty to take that of its platform
 * @param keepsVolume whether the data of a terminated machine comes back on its replacement
 * @param sizeUndecided whether the size is only a default, which nobody has ever set for this node
 */
public record ClusterSpec(
    int requiredClusterSize,
    String clusterToken,
    Duration bootstrapTimeout,
    Duration healthTimeout,
    Duration presence,
    boolean hasDataOfAnotherMachine,
    Duration readingLifetime,
    boolean operatorRecovers,
    boolean sendsBackups,
    boolean heals,
    String zone,
    boolean keepsVolume,
    boolean sizeUndecided) {

  /** A spec with the usual timeouts. */
  public static ClusterSpec of(
      int size, String token, Duration bootstrapTimeout, Duration healthTimeout) {
    return new ClusterSpec(
        size,
        token,
        bootstrapTimeout,
        healthTimeout,
        Duration.ofSeconds(6),
        false,
        Duration.ofSeconds(10),
        false,
        true,
        true,
        "",
        false,
        false);
  }

  /** Returns a copy with the operator's settings for this node's machine. */
  public ClusterSpec withMachine(String inZone, boolean volumeIsKept) {
    return new ClusterSpec(
        requiredClusterSize,
        clusterToken,
        bootstrapTimeout,
        healthTimeout,
        presence,
        hasDataOfAnotherMachine,
        readingLifetime,
        operatorRecovers,
        sendsBackups,
        heals,
        inZone,
        volumeIsKept,
        sizeUndecided);
  }

  /** Returns a copy with {@code sizeUndecided} changed. */
  public ClusterSpec withSizeUndecided(boolean undecided) {
    return new ClusterSpec(
        requiredClusterSize,
        clusterToken,
        bootstrapTimeout,
        healthTimeout,
        presence,
        hasDataOfAnotherMachine,
        readingLifetime,
        operatorRecovers,
        sendsBackups,
        heals,
        zone,
        keepsVolume,
        undecided);
  }

  /** Returns a copy with {@code operatorRecovers} changed. */
  public ClusterSpec withOperatorRecovering(boolean operator) {
    return new ClusterSpec(
        requiredClusterSize,
        clusterToken,
        bootstrapTimeout,
        healthTimeout,
        presence,
        hasDataOfAnotherMachine,
        readingLifetime,
        operator,
        sendsBackups,
        heals,
        zone,
        keepsVolume,
        sizeUndecided);
  }

  /** Returns a copy with {@code heals} changed. */
  public ClusterSpec withHealing(boolean acts) {
    return new ClusterSpec(
        requiredClusterSize,
        clusterToken,
        bootstrapTimeout,
        healthTimeout,
        presence,
        hasDataOfAnotherMachine,
        readingLifetime,
        operatorRecovers,
        sendsBackups,
        acts,
        zone,
        keepsVolume,
        sizeUndecided);
  }

  /** Returns a copy with {@code sendsBackups} changed. */
  public ClusterSpec withSendingBackups(boolean sends) {
    return new ClusterSpec(
        requiredClusterSize,
        clusterToken,
        bootstrapTimeout,
        healthTimeout,
        presence,
        hasDataOfAnotherMachine,
        readingLifetime,
        operatorRecovers,
        sends,
        heals,
        zone,
        keepsVolume,
        sizeUndecided);
  }

  /**
   * Returns a copy that says whether this node's data may come from another machine. That machine
   * may only be restarting, and would lose its membership to a clone of its disk.
   */
  public ClusterSpec withDataOfAnotherMachine(boolean other) {
    return new ClusterSpec(
        requiredClusterSize,
        clusterToken,
        bootstrapTimeout,
        healthTimeout,
        presence,
        other,
        readingLifetime,
        operatorRecovers,
        sendsBackups,
        heals,
        zone,
        keepsVolume,
        sizeUndecided);
  }

  /**
   * How long a node whose member is listed at another address waits to see whether another node has
   * the same data.
   */
  public Duration listening() {
    return hasDataOfAnotherMachine ? healthTimeout : presence;
  }

  /** The number of voters needed for a quorum. */
  public static long quorum(long voters) {
    return voters / 2 + 1;
  }

  /**
   * Describes how many more failures the cluster tolerates when the given number of its voters
   * answer.
   */
  public static String tolerance(long answering, long voters) {
    long spare = answering - quorum(voters);
    if (spare < 0) {
      return "that is not a quorum, so clients cannot write if the others are down";
    }
    return spare == 0
        ? "if one more fails, the cluster loses its quorum"
        : spare + " more may fail";
  }
}
