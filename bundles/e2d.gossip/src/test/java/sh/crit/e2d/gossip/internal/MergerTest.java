package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.contract.SampleNodes.free;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.ViewId;
import org.jgroups.protocols.MERGE3;
import org.jgroups.stack.Protocol;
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
    try (JChannel channel = new JChannel(stack(freeAddress(), List.of(), merger))) {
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

  @Test
  void mergesGroupsThatAreFarApart() throws Exception {
    List<InetSocketAddress> seeds = new CopyOnWriteArrayList<>();
    List<InetSocketAddress> addresses = List.of(freeAddress(), freeAddress());
    try (JChannel one = distant(addresses.get(0), seeds);
        JChannel other = distant(addresses.get(1), seeds)) {
      one.connect("test");
      other.connect("test");

      seeds.addAll(addresses);

      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> one.getView().size() == 2 && other.getView().size() == 2);
    }
  }

  /** A round trip between two of these takes 240 ms. */
  private static JChannel distant(InetSocketAddress address, List<InetSocketAddress> seeds)
      throws Exception {
    List<Protocol> stack = stack(address, seeds, new Merger());
    stack.add(1, new Delay());
    return new JChannel(stack);
  }

  /** The DELAY of JGroups has a thread that spins, and never ends. */
  private static final class Delay extends Protocol {
    @Override
    public Object down(Message message) {
      Future<?> _ =
          getTransport()
              .getTimer()
              .schedule(() -> down_prot.down(message), 120, TimeUnit.MILLISECONDS, false);
      return null;
    }
  }

  private static List<Protocol> stack(
      InetSocketAddress address, List<InetSocketAddress> seeds, Merger merger) throws Exception {
    Security plain =
        new Security(Optional.empty(), Optional.empty(), () -> false, System::nanoTime);
    Group.Config config =
        new Group.Config(
            address, address, plain, () -> seeds, new MismatchedPeers(System::nanoTime));
    return new ArrayList<>(
        ProtocolStacks.of(config, new SeedDiscovery(config.seeds(), () -> {}), merger));
  }

  private static InetSocketAddress freeAddress() throws Exception {
    HostPort free = free("127.0.0.1");
    return new InetSocketAddress(free.host(), free.port());
  }
}
