package sh.crit.e2d.web.internal.monitor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.MemberUrls;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.web.internal.monitor.PeerReports.Peer;
import sh.crit.e2d.web.internal.monitor.Sampler.Sample;

/**
 * The whole cluster as this node sees it: the last sample of this node's status, updated with what
 * gossip and etcd have reported since.
 *
 * @param nodes the nodes, sorted by name
 * @param term the leader's term; 0 without a leader
 */
record ClusterState(NodeStatusView status, List<NodeCard> nodes, long term) {
  /**
   * @param etcds returns the last known status of the etcd at a client URL
   */
  static ClusterState of(
      Sample sample,
      NodeReport own,
      List<Peer> peers,
      Function<String, Optional<MemberStatus>> etcds) {
    Map<String, MemberStatus> answers = answers(sample, peers, etcds);
    // The members' statuses differ in age, so use the one with the latest term. Accept the leader
    // that it reports only if that member answers too, or cannot be queried from this machine.
    Optional<MemberStatus> latest =
        answers.values().stream()
            .max(
                Comparator.comparingLong(MemberStatus::term)
                    .thenComparing(answer -> answer.leaderId() != 0));
    String leader =
        latest
            .map(answer -> HexId.format(answer.leaderId()))
            .filter(id ->
                answers.containsKey(id)
                    ? answers.get(id).leaderId() != 0
                    : isUnchecked(id, sample.status()))
            .orElse("");
    List<NodeCard> nodes = new ArrayList<>();
    for (MemberView member : sample.members()) {
      String role = member.id().equals(leader) ? NodeCard.LEADER : role(member);
      NodeCard.Figures figures =
          Optional.ofNullable(answers.get(member.id()))
              .map(answer -> figures(answer, member, sample, leader))
              .orElse(null);
      nodes.add(
          sample.status().companion().isPresent()
              ? foreign(member, role, figures, sample.status(), own)
              : member(member, role, figures, sample.status(), own, peers));
    }
    nodes.addAll(others(sample, own, peers));
    nodes.sort(Comparator.comparing(NodeCard::name));
    return new ClusterState(
        sample.status(), nodes, leader.isEmpty() ? 0 : latest.orElseThrow().term());
  }

  private static Map<String, MemberStatus> answers(
      Sample sample, List<Peer> peers, Function<String, Optional<MemberStatus>> etcds) {
    Map<String, MemberStatus> answers = new HashMap<>();
    for (MemberView member : sample.members()) {
      boolean stopped =
          at(member.peerUrl(), peers)
              .filter(peer -> peer.heard() && !peer.info().etcdRunning())
              .isPresent();
      etcds
          .apply(member.clientUrl())
          .filter(answer -> !stopped && HexId.format(answer.memberId()).equals(member.id()))
          .ifPresent(answer -> answers.put(member.id(), answer));
    }
    return answers;
  }

  /**
   * Whether the member is listed, but cannot be queried from this machine. Being listed shows that
   * the cluster has a quorum, because the node's status lists no members otherwise.
   */
  private static boolean isUnchecked(String id, NodeStatusView status) {
    return status.members().stream()
        .anyMatch(each -> each.id().equals(id) && each.status() == MemberView.Status.UNKNOWN);
  }

  private static Optional<Peer> at(String peerUrl, List<Peer> peers) {
    return peers.stream().filter(peer -> isSame(peerUrl, peer.info().peerUrl())).findFirst();
  }

  private static boolean isSame(String peerUrl, String other) {
    return MemberUrls.contain(List.of(peerUrl), other);
  }

  private static String role(MemberView member) {
    return member.role() == MemberView.Role.LEARNER ? NodeCard.LEARNER : NodeCard.VOTER;
  }

  /**
   * Returns the values to show for a member. Its lag is computed from the sample, because the
   * sample queried all members at the same time.
   */
  private static NodeCard.Figures figures(
      MemberStatus answer, MemberView member, Sample sample, String leader) {
    Long behind =
        sample.status().members().stream()
            .filter(
                each -> each.id().equals(leader) && each.revision() > 0 && member.revision() > 0)
            .map(each -> Math.max(0, each.revision() - member.revision()))
            .findFirst()
            .orElse(null);
    return new NodeCard.Figures(
        answer.version(),
        answer.revision(),
        behind,
        answer.dbSize(),
        answer.dbInUse(),
        answer.dbQuota());
  }

  private static NodeCard member(
      MemberView member,
      String role,
      NodeCard.Figures figures,
      NodeStatusView status,
      NodeReport own,
      List<Peer> peers) {
    if (isSame(member.peerUrl(), status.peerUrl())) {
      return self(status, role, figures, own);
    }
    String name = member.name().isEmpty() ? member.peerUrl() : member.name();
    return at(member.peerUrl(), peers)
        .filter(Peer::heard)
        .map(peer -> peer(peer, role, figures))
        .orElseGet(() ->
            new NodeCard(
                name,
                member.clientUrl(),
                role,
                false,
                false,
                null,
                "",
                false,
                figures,
                NodeReport.NONE));
  }

  /**
   * Returns the card of a member that e2d does not run, and that thus has no e2d node. This
   * companion's own report is shown on the card of the member that it reads from.
   */
  private static NodeCard foreign(
      MemberView member,
      String role,
      NodeCard.Figures figures,
      NodeStatusView status,
      NodeReport own) {
    NodeStatus state = figures == null ? NodeStatus.DEGRADED : NodeStatus.RUNNING;
    boolean unchecked = isUnchecked(member.id(), status);
    return new NodeCard(
        member.name().isEmpty() ? member.peerUrl() : member.name(),
        member.clientUrl(),
        role,
        false,
        true,
        unchecked ? null : state,
        unchecked ? "It serves clients only on its own machine." : "",
        false,
        figures,
        isSame(member.peerUrl(), status.peerUrl()) ? own : NodeReport.NONE);
  }

  /**
   * Returns the nodes that are not etcd members. Unreachable ones are left out, because they have
   * been replaced or never were members.
   */
  private static List<NodeCard> others(Sample sample, NodeReport own, List<Peer> peers) {
    String role = sample.members().isEmpty() ? NodeCard.UNKNOWN : NodeCard.SPARE;
    Predicate<String> unlisted =
        url -> sample.members().stream().noneMatch(member -> isSame(member.peerUrl(), url));
    List<NodeCard> others = new ArrayList<>();
    if (sample.status().companion().isEmpty() && unlisted.test(sample.status().peerUrl())) {
      others.add(self(sample.status(), role, null, own));
    }
    peers.stream()
        .filter(peer -> peer.heard() && unlisted.test(peer.info().peerUrl()))
        .forEach(peer -> others.add(peer(peer, role, null)));
    return others;
  }

  private static NodeCard self(
      NodeStatusView status, String role, NodeCard.Figures figures, NodeReport own) {
    boolean paused = status.paused().contains(status.node());
    return new NodeCard(
        status.node(),
        status.clientUrl(),
        role,
        true,
        true,
        status.state(),
        status.reason(),
        paused,
        figures,
        own);
  }

  private static NodeCard peer(Peer peer, String role, NodeCard.Figures figures) {
    NodeInfo info = peer.info();
    boolean paused = info.stance().equals(Optional.of(Stance.PAUSED));
    return new NodeCard(
        info.name(),
        info.clientUrl(),
        role,
        false,
        true,
        info.status(),
        info.reason(),
        paused,
        figures,
        peer.report());
  }

  List<NodeCard> where(Predicate<NodeCard> condition) {
    return nodes.stream().filter(condition).toList();
  }

  /** Whether the node's member has a health problem that degrades its service to clients. */
  boolean isUnhealthy(NodeCard node) {
    return status.ailments().stream()
        .anyMatch(each -> each.member().equals(node.name()) && each.cause().impairs());
  }

  Optional<NodeCard> leader() {
    return where(node -> node.role().equals(NodeCard.LEADER)).stream().findFirst();
  }

  boolean isCompanion() {
    return status.companion().isPresent();
  }

  /**
   * Whether this node is the responsible one, for example for alerts, among the qualifying nodes.
   * The leader's node is responsible. Otherwise the first node by name is, because a missing leader
   * is the most important thing to report. Among companions, the one that takes the backups is
   * responsible, or all are if none does.
   */
  boolean isInCharge(Predicate<NodeCard> qualifies) {
    if (isCompanion()) {
      return !status.companion().orElseThrow().standsBy();
    }
    List<NodeCard> able = where(node -> node.heard() && qualifies.test(node));
    return leader()
        .filter(able::contains)
        .or(() -> able.stream().findFirst())
        .filter(NodeCard::self)
        .isPresent();
  }
}
