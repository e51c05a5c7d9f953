package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.contract.SampleNodes.free;
import static sh.crit.e2d.gossip.contract.SampleNodes.node;
import static sh.crit.e2d.gossip.contract.SampleNodes.reachable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.model.HostPort;

/** A cluster gets its key node by node, and its nodes stay connected all the time. */
@Tag("long")
class MixedGossipTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path dir;

  private final List<GossipNode> nodes = new ArrayList<>();
  private TestCa ca;
  private HostPort first;
  private HostPort second;
  private HostPort third;

  @BeforeEach
  void setUp() throws Exception {
    ca = new TestCa(dir.resolve("ca.key"));
    first = free("127.0.0.1");
    second = free("127.0.0.2");
    third = free("127.0.0.3");
  }

  @AfterEach
  void closeAll() {
    nodes.forEach(GossipNode::close);
  }

  private enum Kind {
    PLAIN,
    MIXED,
    SECURED
  }

  private GossipNode launch(String name, HostPort address, Kind kind) {
    boolean key = kind != Kind.PLAIN;
    GossipNode node =
        new GossipNode(
            new GossipSettings(
                address,
                address,
                key ? Optional.of(ca.keyFile()) : Optional.empty(),
                Optional.empty(),
                kind == Kind.MIXED),
            key ? ca.ofHolder() : GossipCredentials.NONE,
            System::nanoTime);
    nodes.add(node);
    node.publish(node(name, address));
    node.seeds(List.of(first, second, third));
    return node;
  }

  private static void awaitSeen(GossipNode node, String... names) {
    await().atMost(PATIENCE).until(() -> reachable(node), List.of(names)::equals);
  }

  @Test
  void aMixedNodeAcceptsBothKindsAndIsNotSecured() {
    GossipNode plain = launch("plain", first, Kind.PLAIN);
    GossipNode mixed = launch("mixed", second, Kind.MIXED);

    awaitSeen(plain, "mixed");
    awaitSeen(mixed, "plain");
    await().atMost(PATIENCE).until(() -> mixed.state().problem(), ""::equals);
    assertFalse(mixed.state().secured());

    plain.close();
    GossipNode secured = launch("secured", first, Kind.SECURED);
    awaitSeen(secured, "mixed");
    await().atMost(PATIENCE).until(() -> reachable(mixed).contains("secured"));
    assertTrue(secured.state().secured());
  }

  @Test
  void aSecuredNodeAcceptsNoPlainNodes() {
    GossipNode secured = launch("secured", first, Kind.SECURED);
    GossipNode mixed = launch("mixed", second, Kind.MIXED);
    launch("plain", third, Kind.PLAIN);

    await().atMost(PATIENCE).until(() -> reachable(mixed), List.of("plain", "secured")::equals);
    awaitSeen(secured, "mixed");
  }
}
