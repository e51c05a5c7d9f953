package sh.crit.e2d.gossip.contract;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.testkit.net.FreePorts;

/** Node states for gossip tests. */
public final class SampleNodes {
  private SampleNodes() {}

  /** A node that has just started at this address. */
  public static NodeInfo node(String name, HostPort gossip) {
    return new NodeInfo(
        name,
        UUID.randomUUID().toString(),
        "https://" + gossip.host() + ":2380",
        "https://" + gossip.host() + ":2379",
        gossip,
        3,
        "token",
        NodeStatus.STARTING,
        "",
        false,
        DataDescriptor.absent(),
        BootstrapRecord.NONE,
        Optional.empty(),
        List.of(),
        Optional.of(Stance.ACTIVE),
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** The same node with another reason. */
  public static NodeInfo because(NodeInfo node, String reason) {
    return with(node, reason, node.etcdRunning());
  }

  /** The same node with a running etcd. */
  public static NodeInfo serving(NodeInfo node) {
    return with(node, "", true);
  }

  private static NodeInfo with(NodeInfo node, String reason, boolean etcdRunning) {
    return new NodeInfo(
        node.name(),
        node.instance(),
        node.peerUrl(),
        node.clientUrl(),
        node.gossip(),
        node.requiredClusterSize(),
        node.clusterToken(),
        NodeStatus.WAITING,
        reason,
        etcdRunning,
        node.data(),
        node.founding(),
        node.recovery(),
        List.of(),
        Optional.of(Stance.ACTIVE),
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** A free port of that host. */
  public static HostPort free(String host) {
    return new HostPort(host, FreePorts.next(host));
  }

  /** The names of the peers heard by this gossip. */
  public static List<String> reachable(Gossip gossip) {
    return gossip.sightings().stream().map(s -> s.info().name()).sorted().toList();
  }
}
