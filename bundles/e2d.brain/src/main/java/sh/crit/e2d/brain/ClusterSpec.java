package sh.crit.e2d.brain;

import java.time.Duration;

/**
 * The cluster that the operator wants, and the timeouts that decisions use.
 *
 * @param requiredClusterSize the number of voters: 1, 3, 5 or 7
 * @param clusterToken the token that separates clusters whose nodes can reach each other
 * @param bootstrapTimeout how long the node looks for a cluster before it asks the operator for
 *     help
 * @param healthTimeout how long a member may be unreachable before the cluster removes it
 * @param presence how long a peer counts as present after its last message. A peer that is not
 *     present is not necessarily dead
 * @param hasDataOfAnotherMachine whether this node's data may come from another machine
 * @param readingLifetime how long the result of reading the cluster's state stays valid
 * @param operatorRecovers whether the nodes wait for the operator, instead of recovering
 *     automatically, when a majority of the members have lost their data
 * @param heals whether the node acts on unhealthy members, instead of only warning about them
 * @param zone the configured zone of this node; empty to use the zone that the platform reports
 * @param keepsVolume whether a terminated machine's data comes back on the machine that replaces it
 * @param sizeUndecided whether the cluster size is only the default, and was never set for this
 *     node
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
        acts,
        zone,
        keepsVolume,
        sizeUndecided);
  }

  /**
   * Returns a copy with {@code hasDataOfAnotherMachine} changed. The flag matters because the other
   * machine may only be restarting, and a clone of its disk must not take over its member.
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
        heals,
        zone,
        keepsVolume,
        sizeUndecided);
  }

  /**
   * How long a node listens for another node with the same data, when the cluster lists its member
   * at another address.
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
