package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static sh.crit.e2d.gossip.contract.SampleNodes.free;
import static sh.crit.e2d.gossip.contract.SampleNodes.node;
import static sh.crit.e2d.gossip.contract.SampleNodes.reachable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.model.HostPort;

/** Nodes that are secured differently do not connect, and both report the reason. */
class RefusedPeersTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String TIMES = ": (once|\\d+ times) in the last 5 min";

  @TempDir Path dir;

  private final List<GossipNode> nodes = new ArrayList<>();
  private Optional<TestCa> ours;
  private Optional<TestCa> other;
  private HostPort first;
  private HostPort second;
  private HostPort stranger;

  @BeforeEach
  void setUp() throws Exception {
    ours = Optional.of(new TestCa(dir.resolve("ca.key")));
    other = Optional.of(new TestCa(dir.resolve("other.key")));
    first = free("127.0.0.1");
    second = free("127.0.0.2");
    stranger = free("127.0.0.3");
  }

  @AfterEach
  void closeAll() {
    nodes.forEach(GossipNode::close);
  }

  private GossipNode launch(String name, HostPort address, Optional<TestCa> ca) {
    GossipNode node =
        new GossipNode(
            new GossipSettings(address, address, ca.map(TestCa::keyFile), Optional.empty(), false),
            ca.map(TestCa::ofHolder).orElse(GossipCredentials.NONE),
            System::nanoTime);
    nodes.add(node);
    node.publish(node(name, address));
    node.seeds(List.of(first, second));
    return node;
  }

  private GossipNode cluster(Optional<TestCa> ca) {
    GossipNode a = launch("a", first, ca);
    launch("b", second, ca);
    await().atMost(PATIENCE).until(() -> reachable(a), List.of("b")::equals);
    assertEquals("", a.state().problem());
    return a;
  }

  private static void awaitProblem(GossipNode node, String pattern) {
    Pattern wanted = Pattern.compile(pattern);
    await()
        .atMost(PATIENCE)
        .until(() -> node.state().problem(), problem -> wanted.matcher(problem).matches());
  }

  private String eachOfOurs(String pattern) {
    return "(" + String.join("|", pattern.formatted(first), pattern.formatted(second), "; ") + ")+";
  }

  @Test
  void aNodeWithADifferentKey() {
    GossipNode a = cluster(ours);
    GossipNode x = launch("x", stranger, other);
    awaitProblem(a, "refused 127\\.0\\.0\\.3 \\(its caKey is different or missing\\)" + TIMES);
    awaitProblem(x, eachOfOurs("%s refuses this node: caKey does not match the cluster's"));
  }

  @Test
  void aNodeWithoutAKey() {
    GossipNode a = cluster(ours);
    GossipNode x = launch("x", stranger, Optional.empty());
    awaitProblem(
        a,
        "refused 127\\.0\\.0\\.3 \\(its gossip has no TLS, and this node requires it\\)" + TIMES);
    awaitProblem(
        x,
        eachOfOurs(
            "%s refuses this node: its gossip has TLS; set tls.caKey or tls.peerCert, as on that node"));
  }

  @Test
  void aNodeWithAKeyAmongSomeWithout() {
    GossipNode a = cluster(Optional.empty());
    GossipNode x = launch("x", stranger, other);
    awaitProblem(
        a,
        "refused 127\\.0\\.0\\.3 \\(its gossip has TLS, and this node has no certificate\\)"
            + TIMES);
    awaitProblem(
        x,
        eachOfOurs(
            "no connection to %s: its gossip has no TLS; give it certificates and e2d 2.0.0, or set tls.allowPlaintext here"));
  }

  @Test
  void aCorrectedKeyEndsTheProblem() {
    GossipNode a = cluster(ours);
    GossipNode x = launch("x", stranger, other);
    awaitProblem(a, "refused 127\\.0\\.0\\.3 .*");
    x.close();
    GossipNode corrected = launch("c", stranger, ours);
    await().atMost(PATIENCE).until(() -> reachable(a), List.of("b", "c")::equals);
    corrected.seeds(List.of(first, second));
    await().atMost(PATIENCE).until(() -> a.state().problem(), ""::equals);
    assertEquals("", corrected.state().problem());
  }
}
