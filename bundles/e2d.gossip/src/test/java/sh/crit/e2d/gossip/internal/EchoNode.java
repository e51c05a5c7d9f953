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
import sh.crit.e2d.api.model.NodeInfo;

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
            new GossipSettings(address, address, Optional.empty()),
            GossipCredentials.NONE,
            System::nanoTime)) {
      NodeInfo self = node("echo", address);
      gossip.publish(self);
      gossip.onChange(() -> gossip.publish(because(self, heard(gossip))));
      // What arrived before that is no change any more.
      gossip.publish(because(self, heard(gossip)));
      gossip.seeds(List.of(seed));
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static String heard(GossipNode gossip) {
    return gossip.sightings().stream()
        .map(sighting -> sighting.info().reason())
        .collect(Collectors.toCollection(TreeSet::new))
        .toString();
  }
}
