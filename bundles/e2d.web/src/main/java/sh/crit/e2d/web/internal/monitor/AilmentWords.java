package sh.crit.e2d.web.internal.monitor;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.internal.cluster.Ailment;
import sh.crit.e2d.internal.node.HealingCause;

/** Words for ailments and healings that depend neither on figures nor on what peers say. */
final class AilmentWords {
  /** Their sentences compare nothing with other nodes. */
  private static final Set<Ailment.Cause> LOCAL =
      Set.of(
          Ailment.Cause.CRASH_LOOP,
          Ailment.Cause.DISK_FAILS,
          Ailment.Cause.DISK_STALLED,
          Ailment.Cause.HUNG,
          Ailment.Cause.LACKS_FILES,
          Ailment.Cause.LACKS_MEMORY);

  private AilmentWords() {}

  /** Who has what. It stays the same while only figures change. */
  static List<String> essence(List<Ailment> ailments) {
    return ailments.stream().map(each -> each.member() + " " + each.cause()).toList();
  }

  /**
   * The cause of an alert. It is coarser still, because one bad disk is slow, stalls and leaves its
   * member behind in turns.
   */
  static String cause(List<Ailment> ailments) {
    return ailments.stream()
        .map(each -> (kind(each.cause()) + " " + each.member()).strip())
        .distinct()
        .sorted()
        .collect(Collectors.joining("; "));
  }

  private static String kind(Ailment.Cause cause) {
    if (cause == Ailment.Cause.DATA_DIFFERS) {
      return "data-differs";
    }
    return cause.impairs() ? "member-sick" : "member-warning";
  }

  /** The same ailment without any text that may have come from another node than this one. */
  static Ailment withoutWordsOfPeers(Ailment ailment, String self) {
    if (ailment.member().equals(self) && LOCAL.contains(ailment.cause())) {
      return ailment;
    }
    String who = ailment.member().isEmpty() ? "the cluster" : ailment.member();
    return new Ailment(
        ailment.member(),
        ailment.cause(),
        who + " " + predicate(ailment.cause()),
        "e2d status shows the details and the fix");
  }

  private static String predicate(Ailment.Cause cause) {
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
   * What a node has done by itself.
   *
   * @param reason that of its decision; empty if it may contain the words of an unproven peer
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
