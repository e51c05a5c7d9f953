package sh.crit.e2d.gossip.internal;

import static sh.crit.e2d.gossip.contract.SampleNodes.because;
import static sh.crit.e2d.gossip.contract.SampleNodes.node;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * A node in its own process that prints the messages it receives. It ends with its standard input.
 */
final class EchoNode {
  private EchoNode() {}

  public static void main(String[] arguments) throws IOException {
    HostPort address = HostPort.parse(arguments[0], 1);
    HostPort seed = HostPort.parse(arguments[1], 1);
    try (GossipNode gossip =
        new GossipNode(
            new GossipSettings(address, address, Optional.empty(), Optional.empty(), false),
            GossipCredentials.NONE,
            System::nanoTime)) {
      NodeInfo self = node("echo", address);
      gossip.publish(self);
      gossip.onChange(() -> echo(gossip, self));
      // What arrived before that is no change any more.
      echo(gossip, self);
      gossip.seeds(List.of(seed));
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Peers' messages arrive on several threads, and an older echo must not replace a newer one. */
  private static synchronized void echo(GossipNode gossip, NodeInfo self) {
    gossip.publish(because(self, reachable(gossip)));
  }

  private static String reachable(GossipNode gossip) {
    return gossip.sightings().stream()
        .map(sighting -> sighting.info().reason())
        .collect(Collectors.toCollection(TreeSet::new))
        .toString();
  }
}
