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
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.MemberUrls;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.Triage;
import sh.crit.e2d.internal.standby.StandbyView;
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

  /**
   * Builds the state without any name or text from a peer. This is for alerts while gossip is
   * unencrypted, because anybody can then pose as a peer. A peer is left out unless etcd lists a
   * member with its name and peer URL.
   */
  static ClusterState withoutWordsOfPeers(
      Sample sample,
      NodeReport own,
      List<Peer> peers,
      Function<String, Optional<MemberStatus>> etcds) {
    List<Peer> listed =
        peers.stream()
            .filter(peer ->
                sample.members().stream()
                    .anyMatch(member ->
                        member.name().equals(peer.info().name())
                            && isSame(member.peerUrl(), peer.info().peerUrl())))
            .toList();
    ClusterState all = of(sample, own, listed, etcds);
    List<HealthProblem> healthProblems =
        all.status.ailments().stream()
            .filter(each ->
                each.member().isEmpty()
                    || !all.where(node -> node.name().equals(each.member())).isEmpty())
            .map(each -> HealthProblemText.withoutWordsOfPeers(each, all.status.node()))
            .toList();
    return new ClusterState(
        all.status.withHealthProblems(healthProblems),
        all.nodes.stream().map(node -> node.self() ? node : node.withoutPeerText()).toList(),
        all.term);
  }

  List<NodeCard> where(Predicate<NodeCard> condition) {
    return nodes.stream().filter(condition).toList();
  }

  /** Returns the nodes that meet a condition, or an empty Optional if no node does. */
  Optional<List<NodeCard>> about(Predicate<NodeCard> condition) {
    return Optional.of(where(condition)).filter(found -> !found.isEmpty());
  }

  /** Whether the node's member has a health problem that degrades its service to clients. */
  boolean isUnhealthy(NodeCard node) {
    return status.ailments().stream()
        .anyMatch(each -> each.member().equals(node.name()) && each.cause().impairs());
  }

  Optional<NodeCard> leader() {
    return where(node -> node.role().equals(NodeCard.LEADER)).stream().findFirst();
  }

  /**
   * Whether a majority of the voters may be serving. A voter whose etcd this node cannot reach is
   * counted if its own node reports that it is running. A standby cluster may have voters without
   * e2d, which neither answer nor report. There, a member list is taken as proof, because reading
   * it needs a quorum.
   */
  boolean hasMajority() {
    if (isStandby() && status.state() == NodeStatus.RUNNING && !status.members().isEmpty()) {
      return true;
    }
    List<NodeCard> alive = where(node -> node.isVoter() && mayServe(node));
    return alive.size() * 2 > where(NodeCard::isVoter).size();
  }

  private static boolean mayServe(NodeCard node) {
    return node.answers() || node.state() == NodeStatus.RUNNING || node.isUnchecked();
  }

  boolean isStandby() {
    return status.standby().filter(part -> part.role() == StandbyView.Role.STANDBY).isPresent();
  }

  boolean isCompanion() {
    return status.companion().isPresent();
  }

  /**
   * Assesses the cluster with the backup reports of all nodes, because only the node that takes the
   * backups may know that they fail.
   */
  Assessment assessment() {
    boolean failing = nodes.stream().anyMatch(ClusterState::reportsFailingBackups);
    return Triage.assess(
        failing ? status.withBackups(NodeStatusView.BackupHealth.FAILING) : status, serves());
  }

  /**
   * Returns a warning for a follower if the leader's node reports failing backups, which only that
   * node knows of. The warning contains no text from that node, because anybody can pose as a peer
   * if gossip is unencrypted.
   */
  Optional<String> leaderBackupWarning() {
    return leader()
        .filter(node -> !isCompanion() && !node.self() && reportsFailingBackups(node))
        .flatMap(node ->
            status.members().stream().map(MemberView::name).filter(node.name()::equals).findFirst())
        .map(name ->
            name + ", the leader's node, reports that backups are failing; run e2d status there");
  }

  private static boolean reportsFailingBackups(NodeCard node) {
    return !node.report().backupFailure().isEmpty() || !node.report().backupLate().isEmpty();
  }

  boolean serves() {
    return hasMajority() && leader().isPresent();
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
