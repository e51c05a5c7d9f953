package sh.crit.e2d.web.internal.monitor;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.node.HealingCause;
import sh.crit.e2d.internal.node.NodeStatusView;

/**
 * Builds alert texts for health problems and automatic repairs. The texts depend neither on
 * measured values nor on text from unauthenticated peers.
 */
final class HealthProblemText {
  /** The causes whose messages describe only one node, and so contain nothing from its peers. */
  private static final Set<HealthProblem.Cause> LOCAL =
      Set.of(
          HealthProblem.Cause.CRASH_LOOP,
          HealthProblem.Cause.DISK_FAILS,
          HealthProblem.Cause.DISK_STALLED,
          HealthProblem.Cause.HUNG,
          HealthProblem.Cause.LACKS_FILES,
          HealthProblem.Cause.LACKS_MEMORY);

  private HealthProblemText() {}

  /**
   * Returns the member and the cause of each problem. The result stays the same if only measured
   * values change.
   */
  static List<String> essence(List<HealthProblem> healthProblems) {
    return healthProblems.stream().map(each -> each.member() + " " + each.cause()).toList();
  }

  /**
   * Returns the status without any name or text from a peer. This is for alerts while gossip is
   * unencrypted, because anybody can then pose as a peer.
   */
  static NodeStatusView withoutWordsOfPeers(Sampler.Sample sample) {
    NodeStatusView status = sample.status();
    List<String> known =
        Stream.concat(Stream.of("", status.node()), sample.members().stream().map(MemberView::name))
            .toList();
    return status.withHealthProblems(
        status.ailments().stream()
            .filter(each -> known.contains(each.member()))
            .map(each -> withoutWordsOfPeers(each, status.node()))
            .toList());
  }

  private static HealthProblem withoutWordsOfPeers(HealthProblem healthProblem, String self) {
    if (healthProblem.member().equals(self) && LOCAL.contains(healthProblem.cause())) {
      return healthProblem;
    }
    String who = healthProblem.member().isEmpty() ? "the cluster" : healthProblem.member();
    return new HealthProblem(
        healthProblem.member(),
        healthProblem.cause(),
        who + " " + predicate(healthProblem.cause()),
        "e2d status shows the details and the fix");
  }

  private static String predicate(HealthProblem.Cause cause) {
    return switch (cause) {
      case DATA_DIFFERS -> "has inconsistent data";
      case CRASH_LOOP -> "has an etcd that keeps crashing";
      case DISK_FAILS -> "has a disk on which writes fail";
      case DISK_STALLED -> "has a stalled disk";
      case HUNG -> "has an etcd that hangs";
      case LACKS_FILES -> "has reached its limit of open files";
      case SLOW_DISK -> "has a slow disk";
      case LACKS_PROCESSOR -> "is short of CPU";
      case PEER_PORT_UNREACHABLE -> "has a blocked link between peer ports";
      case SLOW_LINKS -> "has slow network links";
      case BEHIND -> "is far behind";
      case LACKS_MEMORY -> "is short of memory";
      case PORT_UNREACHABLE -> "has a blocked link to a client or gossip port";
      case CLOCK_SKEW -> "has clock skew";
    };
  }

  /**
   * Describes a repair that a node has performed automatically.
   *
   * @param reason the reason for the node's decision; empty if it may contain text from an
   *     unauthenticated peer
   */
  static Headline of(HealingCause healing, String node, Optional<String> reason) {
    String action =
        switch (healing) {
          case SICK_LEADER -> " moved the leadership away from an unhealthy member";
          case HUNG_ETCD -> " restarts its etcd, which hung";
          case USELESS_MEMBER ->
              " removed a member that stayed unhealthy, so that a spare replaces it";
          case DATA_DIFFERS -> " replaces its data, which differs from the majority's";
        };
    String help =
        healing == HealingCause.DATA_DIFFERS
            ? "Its clients may have read wrong values. Check its disk and its memory."
            : "Find out why the member was unhealthy.";
    return new Headline(
        Headline.DEGRADED,
        healing.name().toLowerCase(Locale.ROOT).replace('_', '-') + " " + node,
        "Healing: " + node + action + reason.map(why -> " (" + why + ")").orElse("") + ".",
        help,
        "e2d explain -n 30",
        node);
  }
}
