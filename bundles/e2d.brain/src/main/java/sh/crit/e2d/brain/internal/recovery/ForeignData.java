package sh.crit.e2d.brain.internal.recovery;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Detects local data that belongs to another node, because a directory was copied or two were mixed
 * up. If etcd were started with such data, two nodes would vote as one member.
 *
 * <p>A node whose own address was changed looks similar, because its member is listed at the
 * previous address. But that node still has the member's name, and any node that has taken over the
 * address has a different name.
 */
public final class ForeignData {
  private ForeignData() {}

  /**
   * Why the data does not belong to this node.
   *
   * @param remedy what the operator should do about it
   */
  private record Reason(String why, String remedy) {}

  /**
   * Refuses to start etcd if the local data belongs to another node.
   *
   * @param members the members that the cluster lists or, without a quorum, those in the data
   */
  public static Optional<Decision> refuse(RuleContext context, List<Member> members) {
    return members.stream()
        .filter(m -> m.id() == context.data().memberId())
        .filter(m -> !m.peerUrls().isEmpty() && !m.isAt(context.self().peerUrl()))
        .findFirst()
        .flatMap(m -> proof(context, m).or(() -> doubt(context, m, members)));
  }

  private static Optional<Decision> proof(RuleContext context, Member member) {
    return owner(context, member)
        .or(() -> answering(context, member))
        .map(why -> refuse(context, member, why));
  }

  /**
   * Handles data that may belong to another node. It is also possible that all members have new
   * addresses, so this node waits a limited time for the others to report theirs before it refuses.
   */
  private static Optional<Decision> doubt(
      RuleContext context, Member member, List<Member> members) {
    int missing = context.size() - context.clusterPeers().size() - 1;
    boolean early =
        context.cluster().isEmpty()
            && hasName(context, member)
            && missing > 0
            && context.withoutQuorumNanos() <= context.spec().healthTimeout().toNanos();
    return evidence(context, member, members)
        .map(why ->
            early
                ? new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
                    .wait(
                        "this member was at "
                            + String.join(",", member.peerUrls())
                            + ", and "
                            + why.why(),
                        WaitingState.MORE_NODES.of(
                            HumanText.count(missing, "more node, to learn", "more nodes, to learn")
                                + " where the members are now"))
                : refuse(context, member, why));
  }

  /** Returns evidence that the member belongs to another node; empty if there is none. */
  private static Optional<Reason> evidence(
      RuleContext context, Member member, List<Member> members) {
    return listed(context, member, members)
        .or(() -> unknown(context, member))
        .or(() -> configured(context, member));
  }

  /**
   * Looks for a node at the member's peer URL. That node may have the same name as this one,
   * because a copied data directory contains the name.
   */
  private static Optional<Reason> owner(RuleContext context, Member member) {
    return context.present().stream()
        .filter(p -> p.clusterToken().equals(context.spec().clusterToken()))
        .filter(p -> member.isAt(p.peerUrl()) && !isSuccessor(context, member, p))
        .findFirst()
        .map(p ->
            new Reason(
                "node " + p.name() + " is at that peer URL",
                isMisplaced(member, p.data()) ? misplaced(member) : copied(member)));
  }

  /**
   * Whether the data was moved here, not copied, judging by the data of the node that it belongs
   * to. In case of doubt it counts as a copy, because a copy must never replace the original.
   */
  private static boolean isMisplaced(Member member, DataDescriptor owners) {
    return owners.isAbsent() || (owners.isIntact() && owners.memberId() != member.id());
  }

  /**
   * Checks whether an etcd answers as this member. Such an etcd must be on another node, because no
   * etcd runs on this one.
   */
  private static Optional<Reason> answering(RuleContext context, Member member) {
    return context
        .cluster()
        .map(ClusterReading::endpoint)
        .filter(e -> member.clientUrls().contains(e) && !e.equals(context.self().clientUrl()))
        .filter(e ->
            context.present().stream()
                .noneMatch(p -> p.clientUrl().equals(e) && isSuccessor(context, member, p)))
        .map(e -> new Reason("the etcd of that member answers at " + e, copied(member)));
  }

  private static Optional<Reason> listed(RuleContext context, Member member, List<Member> members) {
    return AddressChange.occupant(context, members)
        .filter(m -> !hasName(context, member))
        .or(() ->
            AddressChange.occupant(context, members)
                .filter(m -> !isElsewhere(context, m) && !isLost(context)))
        .map(m ->
            new Reason(
                context.self().peerUrl() + " is the peer URL of member " + label(m),
                misplaced(member)));
  }

  /**
   * Whether all nodes of the cluster are reachable and have reported their data, so that any data
   * that none of them has is lost.
   */
  private static boolean isLost(RuleContext context) {
    return context.clusterPeers().size() + 1 >= context.size()
        && context.clusterPeers().stream()
            .noneMatch(p -> p.data().state() == DataDescriptor.State.UNKNOWN);
  }

  /**
   * Whether another reachable node has the member's data. An etcd that has found no quorum since
   * its start does not report its data, so it is matched by name.
   */
  private static boolean isElsewhere(RuleContext context, Member member) {
    return context.present().stream()
        .anyMatch(p ->
            p.data().isOf(context.data().clusterId(), member.id())
                || (p.etcdRunning()
                    && p.data().state() == DataDescriptor.State.UNKNOWN
                    && p.name().equals(member.name())));
  }

  /**
   * Whether the member belongs to this node, and the given node has only taken over its previous
   * address.
   */
  private static boolean isSuccessor(RuleContext context, Member member, NodeInfo node) {
    return hasName(context, member)
        && !node.name().equals(context.self().name())
        && node.data().state() != DataDescriptor.State.UNKNOWN
        && node.data().memberId() != member.id();
  }

  private static boolean hasName(RuleContext context, Member member) {
    return member.name().equals(context.self().name());
  }

  /**
   * Reports a member that has neither this node's name nor its peer URL. A cluster of one is
   * exempt, because it has no other node whose data could be here by mistake.
   */
  private static Optional<Reason> unknown(RuleContext context, Member member) {
    boolean named = !member.name().isEmpty() && !member.name().equals(context.self().name());
    return named && context.size() > 1
        ? Optional.of(
            new Reason(
                "neither its name nor its peer URL is this node's",
                "if this is the node of "
                    + member.name()
                    + " with a new address, set its name to "
                    + member.name()
                    + "; if not, stop e2d here and move the whole data directory away"))
        : Optional.empty();
  }

  /**
   * Checks whether discovery lists a node at the member's host. That is evidence only if discovery
   * lists this node as well, because otherwise the entry may be this node's previous address.
   */
  private static Optional<Reason> configured(RuleContext context, Member member) {
    HostPort own = context.self().gossip();
    List<HostPort> named = context.seen().peers().discovered().value().orElse(List.of());
    return named.stream()
        .filter(a -> named.contains(own) && !a.host().equals(own.host()))
        .filter(a -> member.peerUrls().stream().anyMatch(url -> isAt(url, a.host())))
        .filter(a ->
            context.present().stream()
                .noneMatch(p -> p.gossip().equals(a) && isSuccessor(context, member, p)))
        .findFirst()
        .map(a ->
            new Reason(
                "discovery lists a node at " + a + ", and this one at " + own,
                "start that node, where the member belongs; if this machine"
                    + " has replaced it, make discovery stop listing "
                    + a.host()));
  }

  private static boolean isAt(String url, String host) {
    String written = host.contains(":") ? "[" + host + "]" : host;
    return url.contains("://" + written + ":") || url.endsWith("://" + written);
  }

  private static String label(Member member) {
    return member.name().isEmpty() ? HexId.format(member.id()) : member.name();
  }

  private static String copied(Member member) {
    return "this machine is a copy of "
        + label(member)
        + ": stop e2d here and move the whole data directory away; then it joins as a new node";
  }

  private static String misplaced(Member member) {
    return "this data directory was moved here by mistake: stop e2d here and put it back into the"
        + " machine of "
        + label(member);
  }

  private static Decision refuse(RuleContext context, Member member, Reason reason) {
    return new DecisionBuilder(context, Situation.CONTRADICTION)
        .refuse(
            "the data on this node belongs to member "
                + label(member)
                + " at "
                + String.join(",", member.peerUrls())
                + ", but this is node "
                + context.self().name()
                + " at "
                + context.self().peerUrl(),
            List.of(reason.why() + "; " + reason.remedy()));
  }
}
