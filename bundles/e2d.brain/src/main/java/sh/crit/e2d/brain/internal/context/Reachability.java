package sh.crit.e2d.brain.internal.context;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HealthProblem.Cause;
import sh.crit.e2d.internal.cluster.Measurements;

/**
 * Detects unreachable ports and clock differences. Each such problem involves two members, and is
 * blamed on the member that has the problem with more of its peers.
 */
public final class Reachability {
  /** The clock difference at which etcd itself starts to warn. */
  private static final long SKEW_MILLIS = 1000;

  private final List<MeasuredNode> members;
  private final boolean broken;

  Reachability(List<MeasuredNode> nodes) {
    broken = nodes.stream().anyMatch(n -> n.hasLink(link -> !link.unreachable().isEmpty()));
    members =
        nodes.stream()
            .filter(n -> n.member().isPresent())
            .sorted(Comparator.comparing(MeasuredNode::name))
            .toList();
  }

  Optional<HealthProblem> port(MeasuredNode node, Measurements.Port port) {
    List<MeasuredNode> cutOff = broken ? cutOff(node, port) : List.of();
    if (cutOff.isEmpty() || node.member().isEmpty()) {
      return Optional.empty();
    }
    int most = cutOff.stream().mapToInt(other -> cutOff(other, port).size()).max().orElseThrow();
    List<MeasuredNode> callers = cutOff.stream().filter(other -> fails(other, node, port)).toList();
    if (cutOff.size() < most || (cutOff.size() == most && callers.isEmpty())) {
      return Optional.empty();
    }
    String kind = port.name().toLowerCase(Locale.ROOT);
    return node.has(
        port == Measurements.Port.PEER ? Cause.PEER_PORT_UNREACHABLE : Cause.PORT_UNREACHABLE,
        callers.isEmpty()
            ? node.name() + " cannot reach the " + kind + " ports of " + names(cutOff)
            : "the "
                + kind
                + " port of "
                + node.name()
                + " ("
                + address(node, port)
                + ") cannot be reached from "
                + names(callers),
        "check firewalls and routes; e2d doctor tries every port in both directions");
  }

  private List<MeasuredNode> cutOff(MeasuredNode node, Measurements.Port port) {
    List<MeasuredNode> found = new ArrayList<>();
    for (MeasuredNode other : members) {
      if (isCut(node, other, port)) {
        found.add(other);
      }
    }
    return found;
  }

  public static boolean isCut(MeasuredNode one, MeasuredNode other, Measurements.Port port) {
    return fails(one, other, port) || fails(other, one, port);
  }

  /**
   * Whether one node cannot reach a port of another. The ports of an etcd that does not even answer
   * its own node are ignored, because they say nothing about the network.
   */
  private static boolean fails(MeasuredNode from, MeasuredNode to, Measurements.Port port) {
    return (port == Measurements.Port.GOSSIP || to.answers())
        && from.linkTo(to).filter(link -> link.unreachable().contains(port)).isPresent();
  }

  private static String address(MeasuredNode node, Measurements.Port port) {
    return switch (port) {
      case PEER -> node.address().peerUrl();
      case CLIENT -> node.address().clientUrl();
      case GOSSIP -> node.address().gossip().toString();
    };
  }

  Optional<HealthProblem> clock(MeasuredNode node) {
    if (!node.hasLink(link -> link.clockAheadMillis() != 0)) {
      return Optional.empty();
    }
    List<MeasuredNode> apart =
        members.stream().filter(other -> Math.abs(ahead(node, other)) >= SKEW_MILLIS).toList();
    if (apart.isEmpty()
        || apart.size() * 2L <= members.stream().filter(other -> !other.is(node)).count()) {
      return Optional.empty();
    }
    long ahead = ahead(node, apart.get(0));
    return node.has(
        Cause.CLOCK_SKEW,
        "the clock of "
            + node.name()
            + " is "
            + HumanText.millis(Math.abs(ahead))
            + (ahead > 0 ? " ahead of" : " behind")
            + " that of "
            + apart.get(0).name(),
        "check the time synchronization on that machine");
  }

  private static long ahead(MeasuredNode node, MeasuredNode other) {
    return node.linkTo(other).map(link -> -link.clockAheadMillis()).orElse(0L);
  }

  private static String names(List<MeasuredNode> nodes) {
    return nodes.stream().map(MeasuredNode::name).collect(Collectors.joining(" and "));
  }
}
