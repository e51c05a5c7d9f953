package sh.crit.e2d.brain.internal.context;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HealthProblem.Cause;
import sh.crit.e2d.internal.cluster.Measurements;

/**
 * Detects slow disks, CPUs and network links. A member is slow if its delay is significant compared
 * with etcd's heartbeat interval, and another voter is much faster.
 */
public final class Slowness {
  private static final long FACTOR = 5;

  /**
   * The factor by which a member must be faster than another if both are slow. It is larger,
   * because the measurements of slow members vary widely.
   */
  private static final long FACTOR_AMONG_SLOW = 20;

  private static final long WAIT_PERCENT = 50;
  private static final String FASTER_DISK =
      "look for other processes that use the disk, check" + " its IOPS limit, or use a faster disk";
  private static final String MORE_CPU =
      "raise the CPU limit, or move other workloads off the machine";

  private final List<MeasuredNode> voters;
  private final long quorum;

  Slowness(List<MeasuredNode> nodes, long quorum) {
    this.voters = nodes.stream().filter(n -> n.isVoter() && n.running()).toList();
    this.quorum = quorum;
  }

  /**
   * Whether a node is known to be much better than an unhealthy one with respect to the given
   * cause.
   */
  public boolean isMuchBetter(MeasuredNode node, MeasuredNode unhealthy, Cause cause) {
    return switch (cause) {
      case DISK_FAILS, DISK_STALLED, SLOW_DISK ->
          sync(node) >= 0
              && node.measurements().disk().failure().isEmpty()
              && (cause == Cause.DISK_FAILS
                  || isFarBelow(
                      diskDelay(node),
                      cause == Cause.SLOW_DISK ? sync(unhealthy) : diskDelay(unhealthy),
                      diskDelay(node) * 2 >= node.heartbeatMillis()));
      case LACKS_PROCESSOR ->
          isFarBelow(
              node.measurements().processor().slowdown(),
              unhealthy.measurements().processor().slowdown(),
              waitsForCpu(node));
      case SLOW_LINKS ->
          isFarBelow(
              roundTrip(node), roundTrip(unhealthy), roundTrip(node) >= node.heartbeatMillis());
      case PEER_PORT_UNREACHABLE -> !node.measurements().links().isEmpty();
      case HUNG, BEHIND -> node.measurements().progress().served();
      default -> false;
    };
  }

  private static boolean isFarBelow(long figure, long worse, boolean slowToo) {
    return figure >= 0 && Math.max(1, figure) * (slowToo ? FACTOR_AMONG_SLOW : FACTOR) <= worse;
  }

  private Optional<MeasuredNode> better(MeasuredNode node, Cause cause) {
    return voters.stream()
        .filter(v -> !v.is(node) && v.answers() && isMuchBetter(v, node, cause))
        .min(Comparator.comparing(MeasuredNode::name));
  }

  Optional<HealthProblem> disk(MeasuredNode node) {
    if (sync(node) * 2 < node.heartbeatMillis()) {
      return Optional.empty();
    }
    return better(node, Cause.SLOW_DISK)
        .map(other -> "against " + Math.max(1, sync(other)) + " ms on " + other.name())
        .or(() ->
            Optional.of(heartbeat(node))
                .filter(any -> missesHeartbeats(node) && !all(Slowness::missesHeartbeats)))
        .flatMap(scale ->
            node.has(
                Cause.SLOW_DISK,
                "the disk of "
                    + node.name()
                    + " is slow: a sync takes "
                    + sync(node)
                    + " ms, "
                    + scale,
                FASTER_DISK));
  }

  Optional<HealthProblem> cpu(MeasuredNode node) {
    Measurements.Cpu cpu = node.measurements().processor();
    boolean lacks =
        node.running()
            && waitsForCpu(node)
            && (better(node, Cause.LACKS_PROCESSOR).isPresent()
                || (cpu.throttled() && !all(Slowness::isStarved))
                || (isStarved(node) && quorum == 1));
    return !lacks
        ? Optional.empty()
        : node.has(
            Cause.LACKS_PROCESSOR,
            node.name()
                + " is short of CPU: its etcd waits "
                + cpu.waitPercent()
                + " % of the time"
                + (cpu.throttled() ? " because of its CPU limit" : " for a CPU"),
            MORE_CPU);
  }

  Optional<HealthProblem> links(MeasuredNode node) {
    if (!node.hasLink(link -> link.roundTripMillis() >= node.heartbeatMillis())
        || roundTrip(node) < node.heartbeatMillis()) {
      return Optional.empty();
    }
    return better(node, Cause.SLOW_LINKS)
        .flatMap(other ->
            node.has(
                Cause.SLOW_LINKS,
                "the network of "
                    + node.name()
                    + " is slow: a round trip to a quorum takes "
                    + roundTrip(node)
                    + " ms, against "
                    + Math.max(1, roundTrip(other))
                    + " ms from "
                    + other.name(),
                "run e2d doctor to see each round trip"));
  }

  /** Returns the health problems that all voters share. No action of e2d can fix them. */
  List<HealthProblem> ofAll() {
    List<HealthProblem> found = new ArrayList<>();
    if (all(Slowness::missesHeartbeats)) {
      long best = voters.stream().mapToLong(Slowness::sync).min().orElseThrow();
      found.add(
          new HealthProblem(
              "",
              Cause.SLOW_DISK,
              "the disks of all members are slow: a sync takes at least "
                  + best
                  + " ms, "
                  + heartbeat(voters.get(0)),
              FASTER_DISK));
    }
    if (all(Slowness::isStarved)) {
      found.add(
          new HealthProblem(
              "",
              Cause.LACKS_PROCESSOR,
              "all members are short of CPU: etcd spends most of its time waiting for a CPU",
              MORE_CPU));
    }
    return found;
  }

  private boolean all(Predicate<MeasuredNode> test) {
    return voters.size() > 1 && voters.stream().allMatch(test);
  }

  private static String heartbeat(MeasuredNode node) {
    return "and etcd's heartbeat interval is " + node.heartbeatMillis() + " ms";
  }

  private static long sync(MeasuredNode node) {
    return node.measurements().disk().syncMillis();
  }

  /**
   * Returns the median sync time or the age of a pending write, whichever is longer. The median
   * does not include a pending write yet.
   */
  private static long diskDelay(MeasuredNode node) {
    return Math.max(sync(node), node.measurements().disk().stalledMillis());
  }

  private static boolean missesHeartbeats(MeasuredNode node) {
    return sync(node) >= node.heartbeatMillis();
  }

  private static boolean waitsForCpu(MeasuredNode node) {
    return node.measurements().processor().waitPercent() >= WAIT_PERCENT;
  }

  /** Whether the node is so short of CPU time that no comparison with other nodes is needed. */
  private static boolean isStarved(MeasuredNode node) {
    Measurements.Cpu cpu = node.measurements().processor();
    return waitsForCpu(node) && (cpu.throttled() || cpu.slowdown() >= FACTOR_AMONG_SLOW);
  }

  /** Returns how long the node, if it were the leader, would wait for replies from a quorum. */
  private long roundTrip(MeasuredNode node) {
    if (quorum < 2 || node.measurements().links().isEmpty()) {
      return Measurements.UNKNOWN;
    }
    return voters.stream()
        .flatMap(v -> node.linkTo(v).stream())
        .mapToLong(Measurements.Link::roundTripMillis)
        .filter(millis -> millis >= 0)
        .sorted()
        .skip(quorum - 2)
        .findFirst()
        .orElse(Measurements.UNKNOWN);
  }
}
