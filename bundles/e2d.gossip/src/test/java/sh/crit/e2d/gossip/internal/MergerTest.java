package sh.crit.e2d.gossip.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.contract.SampleNodes.free;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.ViewId;
import org.jgroups.protocols.MERGE3;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.gossip.internal.link.MismatchedPeers;
import sh.crit.e2d.gossip.internal.link.Security;

class MergerTest {
  private final Merger merger = new Merger();

  @Test
  void speaksTheProtocolOfEarlierVersions() {
    assertEquals(new MERGE3().getId(), merger.getId());
  }

  @Test
  void restsUntilTheViewChangesOrDiffersOrANodeIsMissing() throws Exception {
    HostPort free = free("127.0.0.1");
    InetSocketAddress address = new InetSocketAddress(free.host(), free.port());
    Security plain = new Security(Optional.empty(), false, System::nanoTime);
    Group.Config config =
        new Group.Config(address, address, plain, List::of, new MismatchedPeers(System::nanoTime));
    SeedDiscovery discovery = new SeedDiscovery(config.seeds(), () -> {});
    try (JChannel channel = new JChannel(ProtocolStacks.of(config, discovery, merger))) {
      merger.rest(true);
      assertEquals(30_000, merger.getMaxInterval());
      channel.connect("test");
      assertEquals(1_000, merger.getMaxInterval());

      merger.rest(true);
      Address other = UUID.randomUUID();
      merger.addInfo(other, channel.getView().getViewId(), null, null);
      assertEquals(30_000, merger.getMaxInterval());
      merger.addInfo(other, new ViewId(other, 1), null, null);
      assertEquals(1_000, merger.getMaxInterval());

      merger.rest(true);
      merger.rest(false);
      assertEquals(1_000, merger.getMaxInterval());
      assertTrue(merger.isInfoSenderRunning() && merger.isViewConsistencyCheckerRunning());
    }
  }
}
