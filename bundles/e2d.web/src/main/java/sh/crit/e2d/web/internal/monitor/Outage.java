package sh.crit.e2d.web.internal.monitor;

import static sh.crit.e2d.web.internal.monitor.Headline.DEGRADED;
import static sh.crit.e2d.web.internal.monitor.Headline.START;
import static sh.crit.e2d.web.internal.monitor.Headline.names;
import static sh.crit.e2d.web.internal.monitor.Headline.verb;
import static sh.crit.e2d.web.internal.monitor.Headline.waiting;

import java.util.List;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.Notice;

/** Explains why a cluster does not serve clients. */
final class Outage {
  static final String NOT_MANAGED =
      "e2d does not run this etcd, so check its log and the tool that manages it.";

  private final ClusterState cluster;
  private final NodeStatusView status;

  Outage(ClusterState cluster) {
    this.cluster = cluster;
    this.status = cluster.status();
  }

  Headline headline() {
    if (cluster.isCompanion()) {
      String why =
          status.state() == NodeStatus.RUNNING ? "the cluster has no leader" : status.reason();
      boolean refused = status.state() == NodeStatus.REFUSED;
      return waiting(refused ? "refused" : "no-quorum", why)
          .helpedBy(
              refused ? "Correct the configuration of this node." : NOT_MANAGED,
              "e2d status",
              List.of());
    }
    return ofOwnCluster();
  }

  private Headline ofOwnCluster() {
    List<NodeCard> lost = cluster.where(node -> node.isVoter() && !node.answers());
    List<NodeCard> gone = lost.stream().filter(node -> !node.heard()).toList();
    if (lost.size() * 2 < cluster.where(NodeCard::isVoter).size()
        && status.state() == NodeStatus.RUNNING) {
      String why =
          lost.isEmpty() ? "" : names(lost) + verb(lost, " is", " are") + " unreachable, and ";
      return Headline.of(DEGRADED, "election", List.of(), why + "the cluster has no leader")
          .helpedBy(
              "An election takes a second or two. If this persists, check the network between the members.",
              "e2d health --all",
              List.of());
    }
    return switch (status.state()) {
      case REFUSED ->
          waiting("refused", "this node refuses to act: " + status.reason())
              .helpedBy(
                  !status.has(WaitingState.CONTRADICTION.code())
                      ? awaited()
                      : "The configurations or the data of the nodes conflict, and you have to resolve that.",
                  "e2d plan",
                  List.of());
      case FOUNDING, RESTORING ->
          waiting(
                  "forming",
                  status.state() == NodeStatus.RESTORING
                      ? "the cluster is being restored from a backup"
                      : "the nodes are bootstrapping the cluster")
              .helpedBy(
                  "No action is needed: the nodes do this automatically.", "e2d status", List.of());
      default ->
          gone.isEmpty()
              ? withoutQuorum(lost).helpedBy(awaited(), "e2d plan", List.of())
              : withoutQuorum(lost)
                  .helpedBy(
                      "Start the missing nodes, or fix the network. Only if a majority is permanently lost, follow docs/repair/quorum-lost.md.",
                      START,
                      gone);
    };
  }

  private Headline withoutQuorum(List<NodeCard> lost) {
    // A local etcd that runs but does not answer may be rejecting this node, so show the reason
    // from the node's status.
    if (lost.isEmpty()
        || (status.etcdPid() > 0
            && status.state() != NodeStatus.RUNNING
            && lost.stream().anyMatch(NodeCard::self))) {
      return waiting("no-quorum", "this node finds no available cluster: " + status.reason());
    }
    return waiting(
        "no-quorum",
        "this node sees no quorum, because "
            + names(lost)
            + verb(lost, " is", " are")
            + " unreachable");
  }

  private String awaited() {
    if (status.state() == NodeStatus.RUNNING) {
      return "";
    }
    return status.waitingFor().isEmpty()
        ? "This node: " + status.reason() + "."
        : "This node waits for: "
            + String.join("; ", status.codedWaits().stream().map(Notice::line).toList())
            + ".";
  }
}
