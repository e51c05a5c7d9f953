package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.internal.CertifiedNodes.PATIENCE;
import static sh.crit.e2d.gossip.internal.CertifiedNodes.awaitHeard;
import static sh.crit.e2d.gossip.internal.CertifiedNodes.awaitProblem;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.gossip.contract.SampleNodes;
import sh.crit.e2d.internal.cluster.Member;

/** A node with a peer certificate beside nodes with e2d 1.1.0, whose gossip is plain. */
@Tag("long")
class PlainFallbackTest {
  @TempDir Path dir;
  private final Etcds etcds = new Etcds();
  private final AtomicLong clock = new AtomicLong();
  private boolean hasRun = true;
  private boolean hasData = true;
  private CertifiedNodes nodes;
  private NodeMemory.Fact saved;

  /** A cluster with a member at each of the first two seeds. */
  private static final class Etcds implements PlainFallback.Etcd {
    boolean up = true;
    boolean marked;

    @Override
    public Optional<Boolean> isMarked(String url) {
      return Optional.of(marked).filter(any -> up && url.matches("https://127.0.0.[12]:2379"));
    }

    @Override
    public void mark(String url) {
      marked = true;
    }

    @Override
    public Optional<List<Member>> members(String url) {
      return Optional.of(
          Stream.of(1, 2)
              .map(n ->
                  new Member(
                      n, "n" + n, List.of("https://127.0.0." + n + ":2380"), List.of(), false))
              .toList());
    }
  }

  @BeforeEach
  void setUp() throws Exception {
    nodes = new CertifiedNodes(dir);
    saved = new NodeMemory(dir.resolve("data"), List.of()).securedGossip();
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  private PlainFallback rule(GossipNode node, boolean serving) {
    if (serving) {
      node.publish(SampleNodes.serving(node.published().orElseThrow()));
    }
    return new PlainFallback(node, etcds, saved, hasRun, () -> serving && hasData, clock::get);
  }

  @Test
  void aMemberAllowsPlainGossipUntilAllSpeakTlsAndNeverAgain() throws Exception {
    GossipNode earlier = nodes.start("n2", 1, null);
    GossipNode node = nodes.start("n1", 0);
    PlainFallback rule = rule(node, true);
    awaitHeard(node, "n2");
    rule.review();
    assertFalse(node.state().secured() || etcds.marked);

    earlier.close();
    GossipNode spare = nodes.start("spare", 2, null);
    awaitHeard(node, "spare");
    GossipNode upgraded = nodes.start("n2", 1);
    upgraded.admitPlain();
    await().atMost(PATIENCE).until(() -> rule.review() != null && etcds.marked);
    assertTrue(node.state().secured());
    awaitProblem(spare, "its gossip has TLS");
    awaitHeard(node, "n2");

    etcds.marked = false;
    rule(node, true).review();
    assertTrue(node.state().secured(), "the next start remembers it");
    assertTrue(etcds.marked, "a restore has removed the marker");
  }

  @Test
  void membersThatDistrustEachOtherKeepTheirPlainGossip() throws Exception {
    nodes.pki.issueLikeHelm("n2", "192.0.2.1");
    nodes.start("n2", 1, nodes.files(nodes.pki, "n2")).admitPlain();
    GossipNode node = nodes.start("n1", 0);
    PlainFallback rule = rule(node, true);
    awaitHeard(node, "n2");
    rule.review();
    assertFalse(node.state().secured() || etcds.marked);
    assertTrue(node.state().problem().contains("does not name 127.0.0.2"), node.state().problem());
  }

  @Test
  void aMemberThatTheOtherRefusesKeepsItsPlainGossip() throws Exception {
    nodes.start("n2", 1).admitPlain();
    nodes.pki.issueLikeHelm("n1", "192.0.2.1");
    GossipNode node = nodes.start("n1", 0, nodes.files(nodes.pki, "n1"));
    PlainFallback rule = rule(node, true);
    awaitHeard(node, "n2");
    rule.review();
    assertFalse(node.state().secured() || etcds.marked);
  }

  @Test
  void anEmptyNodeAllowsPlainGossipOnlyWhileAnEtcdLacksTheMarker() throws Exception {
    GossipNode node = nodes.start("n3", 2);
    PlainFallback rule = rule(node, false);
    rule.review();
    assertTrue(node.state().secured(), "no node has asked for plain gossip");

    nodes.start("n1", 0, null);
    await().atMost(PATIENCE).until(node::hasPlainPeer);
    etcds.marked = true;
    rule.review();
    assertTrue(node.state().secured());

    etcds.marked = false;
    rule.review();
    awaitHeard(node, "n1");
    etcds.up = false;
    rule.review();
    assertFalse(node.state().secured(), "etcd may be electing a leader");
    clock.addAndGet(Duration.ofMinutes(1).toNanos());
    rule.review();
    assertTrue(node.state().secured());
    awaitProblem(node, "its gossip has no TLS");
    assertEquals(Optional.of("pending"), saved.recall());
  }

  @Test
  void aNodeThatAdoptsDataAllowsNoPlainGossip() throws Exception {
    hasRun = false;
    GossipNode node = nodes.start("n1", 0);
    rule(node, true).review();
    hasRun = true;
    rule(node, true).review();
    assertTrue(node.state().secured());
  }

  @Test
  void aRestoreDoesNotCutAMemberOff() throws Exception {
    GossipNode node = nodes.start("n1", 0);
    PlainFallback rule = rule(node, true);
    rule.review();
    hasData = false;
    etcds.up = false;
    clock.addAndGet(Duration.ofHours(1).toNanos());
    rule.review();
    assertFalse(node.state().secured());
  }

  @Test
  void anEmptyNodeJoinsMembersThatDistrustItsAddress() throws Exception {
    nodes.start("n1", 0).admitPlain();
    nodes.pki.issueLikeHelm("n3", "192.0.2.1");
    GossipNode node = nodes.start("n3", 2, nodes.files(nodes.pki, "n3"));
    PlainFallback rule = rule(node, false);
    await().atMost(PATIENCE).until(() -> rule.review() != null && !node.state().secured());
    awaitHeard(node, "n1");
  }
}
