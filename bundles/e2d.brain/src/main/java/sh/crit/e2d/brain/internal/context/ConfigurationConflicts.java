package sh.crit.e2d.brain.internal.context;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.LocalNode;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Detects conflicts between this node's configuration or e2d version and that of another node
 * (situation 19 in the manual).
 */
public final class ConfigurationConflicts {
  private ConfigurationConflicts() {}

  /** Describes the configuration conflict with the peer in one line; empty if there is none. */
  public static Optional<String> between(RuleContext context, NodeInfo peer) {
    LocalNode self = context.self();
    if (peer.requiredClusterSize() != context.size()) {
      return Optional.of(
          who(peer)
              + " has cluster.size "
              + peer.requiredClusterSize()
              + ", this node "
              + context.size()
              + "; configure the same size on all nodes");
    }
    if (!peer.clusterToken().equals(context.spec().clusterToken())) {
      return Optional.of(
          who(peer)
              + " has a different cluster.token from this node; configure"
              + " the same token on all nodes of a cluster");
    }
    if (peer.name().equals(self.name())) {
      return Optional.of(
          who(peer)
              + " has this node's name; give each node its own name, and stop e2d on copies of"
              + " this machine");
    }
    if (peer.peerUrl().equals(self.peerUrl())) {
      return Optional.of(
          who(peer)
              + " has this node's peer URL "
              + self.peerUrl()
              + "; give each node its own address");
    }
    return Optional.empty();
  }

  private static String who(NodeInfo peer) {
    return "node " + peer.name() + " at " + peer.gossip();
  }

  /** Returns all conflicts with the reachable nodes. */
  public static List<String> all(RuleContext context) {
    return context.present().stream()
        .flatMap(p -> between(context, p).or(p::versionConflict).stream())
        .toList();
  }

  /**
   * Whether a peer of this cluster runs an e2d version that is too old to bootstrap, restore or
   * recover a cluster together with this node.
   */
  public static boolean hasOutdatedPeer(RuleContext context) {
    return context.clusterPeers().stream().anyMatch(p -> p.versionConflict().isPresent());
  }
}
