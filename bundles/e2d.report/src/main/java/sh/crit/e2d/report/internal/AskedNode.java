package sh.crit.e2d.report.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.node.NodeStatusView;

/**
 * A node that should contribute to a report or to the audit log.
 *
 * @param peer the node's last known state; empty if this node has never reached it
 */
record AskedNode(String name, Optional<NodeInfo> peer) {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** A node that is not a member is left out once it has been unreachable this long. */
  private static final Duration GONE = Duration.ofSeconds(30);

  /** Returns all other members and the nodes that were reachable recently, sorted by name. */
  static List<AskedNode> all(Optional<NodeStatusView> status, Optional<Gossip> gossip) {
    Map<String, String> members = members(status, gossip);
    Map<String, AskedNode> byUrl = new HashMap<>();
    members.forEach((url, name) ->
        byUrl.put(url, new AskedNode(name.isEmpty() ? url : name, Optional.empty())));
    long now = System.nanoTime();
    gossip.map(Gossip::sightings).orElse(List.of()).stream()
        .filter(each ->
            now - each.lastSeenNanos() < GONE.toNanos()
                || members.isEmpty()
                || members.containsKey(each.info().peerUrl()))
        .sorted(Comparator.comparingLong(each -> each.lastSeenNanos() - now))
        .map(PeerSighting::info)
        .forEach(peer -> byUrl.put(peer.peerUrl(), new AskedNode(peer.name(), Optional.of(peer))));
    byUrl.remove(status.map(NodeStatusView::peerUrl).orElse(""));
    return byUrl.values().stream().sorted(Comparator.comparing(AskedNode::name)).toList();
  }

  /** Returns the names of the members by their peer URLs; empty if they are not known. */
  private static Map<String, String> members(
      Optional<NodeStatusView> status, Optional<Gossip> gossip) {
    Map<String, String> members = new HashMap<>();
    status.ifPresent(
        now -> now.members().forEach(each -> members.put(each.peerUrl(), each.name())));
    if (members.isEmpty()) {
      // Without a quorum, use the member list in this node's data directory, so that the answer can
      // still show which nodes are missing.
      gossip.flatMap(Gossip::published).stream()
          .flatMap(self -> self.data().members().stream())
          .forEach(each ->
              each.peerUrls().stream().limit(1).forEach(url -> members.put(url, each.name())));
    }
    return members;
  }

  /** Asks the node, and waits for its reply. */
  Questions.Reply ask(Questions questions, String topic, String question) {
    return peer.map(known -> questions.ask(known, topic, question, TIMEOUT).join())
        .orElseGet(() ->
            Questions.Reply.of(
                Questions.Outcome.SILENT, "has been unreachable since this node started"));
  }
}
