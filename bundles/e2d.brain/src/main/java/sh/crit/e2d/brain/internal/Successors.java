package sh.crit.e2d.brain.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.DataDescriptor;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.NodeInfo;
import sh.crit.e2d.api.model.NodeStatus;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Situation;

/**
 * While a cluster was switched off, its backup may have been restored at other addresses. Its own
 * members cannot tell, so before they start without a running quorum, they listen to the nodes that
 * discovery names now.
 *
 * <p>A node that does not answer may be gone for good, and discovery may depend on this very
 * cluster. So silence delays a start, and never prevents it.
 */
final class Successors {
  private static final String REASON =
      "this cluster may have been restored on other nodes while it was off";

  /** A restore raises the revision by at least this. */
  private static final long RESTORED_REVISION = 1_000_000_000L;

  private Successors() {}

  /** Refuses if a node holds another cluster that may have replaced this one. */
  static Optional<Decision> refuse(RuleContext context) {
    long own = context.data().clusterId();
    return sameToken(context)
        .filter(p -> context.clusterPeers().contains(p) || mayBeRestored(context, p.data()))
        .map(NodeInfo::data)
        .filter(data -> data.isIntact() && data.clusterId() != own)
        .findFirst()
        .map(other -> DivergedClusters.refuseOther(context, own, other.clusterId()));
  }

  /**
   * A node with another size or with this node's name may be a successor, or a machine that was
   * never configured and has founded a cluster for itself. The revision tells them apart.
   */
  private static boolean mayBeRestored(RuleContext context, DataDescriptor other) {
    return wasOff(context)
        && other.revision() >= RESTORED_REVISION
        && other.revision() > context.data().revision();
  }

  /** Whether no etcd has run since this appliance started. */
  private static boolean wasOff(RuleContext context) {
    return context.etcd().process().lastExit().isEmpty();
  }

  /** Waits while other nodes may have a cluster that replaces this one. */
  static Optional<Decision> await(RuleContext context, Situation situation) {
    if (!wasOff(context)) {
      return Optional.empty();
    }
    List<String> waits = restoring(context);
    if (waits.isEmpty()) {
      waits = silence(context);
    }
    return waits.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new DecisionBuilder(context, situation).wait(NodeStatus.WAITING, REASON, waits));
  }

  /** Founders that have agreed go on whatever they hear, and have data only at the end. */
  private static List<String> restoring(RuleContext context) {
    return sameToken(context)
        .filter(p -> p.status() == NodeStatus.RESTORING && !p.data().isIntact())
        .filter(p -> isFounderWithout(p, context.self().peerUrl()))
        .map(p -> "node " + p.name() + " at " + p.gossip() + ", which restores a backup")
        .toList();
  }

  private static boolean isFounderWithout(NodeInfo node, String peerUrl) {
    return node.founding().current().filter(ballot -> !ballot.includes(peerUrl)).isPresent();
  }

  private static List<String> silence(RuleContext context) {
    Fact<List<HostPort>> discovery = context.seen().peers().discovered();
    List<HostPort> unheard =
        discovery.value().orElse(List.of()).stream().filter(a -> !isKnown(context, a)).toList();
    Duration patience = patience(context, unheard.size());
    if (context.nowNanos() - context.memory().startedNanos() >= patience.toNanos()) {
      return List.of();
    }
    String limit = ", for up to " + patience.toSeconds() + " s after the start";
    if (discovery.value().isEmpty()) {
      return List.of("an answer of discovery" + limit + ": " + discovery.problem());
    }
    return List.of(
        "the nodes at "
            + unheard.stream().map(HostPort::toString).collect(Collectors.joining(", "))
            + limit
            + "; if they are gone for good, let discovery no longer name them");
  }

  /**
   * A restore needs as many nodes as the cluster has, and what it made runs with a majority of
   * them. Fewer silent nodes are no reason to wait.
   */
  private static Duration patience(RuleContext context, int unheard) {
    Duration brief = context.spec().presence().multipliedBy(2);
    Optional<List<HostPort>> named = context.seen().peers().discovered().value();
    if (named.isEmpty()) {
      return brief;
    }
    if (unheard >= context.size()) {
      boolean listed = context.size() == 1 && named.get().contains(context.self().gossip());
      return listed || hasMoved(context) ? brief : context.spec().healthTimeout();
    }
    // The only member of a larger cluster has waited for the other nodes already.
    boolean alone = context.data().members().size() == 1;
    return !alone && unheard >= ClusterSpec.quorum(context.size()) ? brief : Duration.ZERO;
  }

  /** Discovery may then name the addresses that the members had before. */
  private static boolean hasMoved(RuleContext context) {
    return context.data().members().stream()
        .filter(m -> m.id() == context.data().memberId())
        .anyMatch(m -> !m.peerUrls().isEmpty() && !m.isAt(context.self().peerUrl()));
  }

  /** An etcd that does not tell its cluster yet counts only at the address of a member. */
  private static boolean isKnown(RuleContext context, HostPort address) {
    return address.equals(context.self().gossip())
        || context.present().stream()
            .filter(p -> p.gossip().equals(address))
            .anyMatch(
                p ->
                    !p.etcdRunning()
                        || p.data().isIntact()
                        || context.data().members().stream().anyMatch(m -> m.isAt(p.peerUrl())));
  }

  private static Stream<NodeInfo> sameToken(RuleContext context) {
    return context.present().stream()
        .filter(p -> p.clusterToken().equals(context.spec().clusterToken()));
  }
}
