package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.contract.SampleNodes.reachable;
import static sh.crit.e2d.gossip.internal.CertifiedNodes.PATIENCE;
import static sh.crit.e2d.gossip.internal.CertifiedNodes.awaitHeard;
import static sh.crit.e2d.gossip.internal.CertifiedNodes.awaitProblem;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.gossip.internal.link.PeerIdentity;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.PeerCertificates;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.testkit.net.TestPki;

/** Which certificates get into the gossip of nodes that have no CA key. */
@Tag("long")
class PeerCertGossipTest {
  @TempDir Path dir;
  private CertifiedNodes nodes;

  @BeforeEach
  void setUp() throws Exception {
    nodes = new CertifiedNodes(dir);
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  /** Lets the node at the first seed call a node at the second, and returns that node. */
  private GossipNode assertRefused(PeerIdentity.Settings caller, String why) throws Exception {
    GossipNode member = nodes.start("member", 1);
    GossipNode stranger = nodes.start("stranger", 0, caller);
    awaitProblem(member, "its certificate " + why);
    assertEquals(List.of(), reachable(member));
    assertEquals(List.of(), reachable(stranger));
    return stranger;
  }

  @Test
  void nodesAnswerRequestsOfTheClusterAndKnowEachOthersNames() throws Exception {
    GossipNode a = nodes.start("a", 0);
    GossipNode b = nodes.start("b", 1);
    b.questions().answer("secret", Questions.Asker.CLUSTER, any -> "42");
    awaitHeard(a, "b");
    NodeInfo peer = b.published().orElseThrow();
    await()
        .atMost(PATIENCE)
        .until(() -> a.questions().ask(peer, "secret", "", PATIENCE).join().text(), "42"::equals);
    assertEquals(new Gossip.State(true, true, ""), a.state());
    assertEquals(
        new PeerCertificates.CommonNames(Map.of(peer.peerUrl(), "b"), false), a.commonNames());
    nodes.start("c", 2);
    await().atMost(PATIENCE).until(() -> a.commonNames().complete());
  }

  @Test
  void aClientIsRefusedEvenFromItsOwnAddress() throws Exception {
    nodes.pki.issueForClient("shop");
    assertRefused(nodes.files(nodes.pki, "shop"), "lacks the extended key usage serverAuth");
  }

  @Test
  void aCertificateWithoutTheCallersAddressIsRefused() throws Exception {
    nodes.pki.issueLikeHelm("shop");
    assertRefused(nodes.files(nodes.pki, "shop"), "does not name 127.0.0.1");
  }

  @Test
  void anotherCaIsRefused() throws Exception {
    TestPki other = new TestPki(dir.resolve("other"));
    other.issue("shop", TestPki.Form.PKCS8_EC);
    assertRefused(nodes.files(other, "shop"), "has no valid chain");
  }

  @Test
  void anExpiredNodeNamesItsClockAndReturnsWithANewFile() throws Exception {
    nodes.pki.issue("old", TestPki.Form.PKCS8_EC, Instant.now().minusSeconds(60));
    GossipNode expired = assertRefused(nodes.files(nodes.pki, "old"), "expired at");
    awaitProblem(expired, "old.crt expired at");
    assertTrue(expired.state().problem().contains("this machine's clock says"));
    nodes.pki.issue("old", TestPki.Form.PKCS1_RSA);
    awaitHeard(expired, "member");
  }

  @Test
  void allowedNamesReplaceTheAddress() throws Exception {
    nodes.flags = List.of("peer-cert-allowed-cn=member,behind-nat");
    assertRefused(nodes.issue("shop", 0), "has no name that etcd.flags allows");
    nodes.pki.issueLikeHelm("behind-nat", "192.0.2.1");
    awaitHeard(nodes.start("behind-nat", 2, nodes.files(nodes.pki, "behind-nat")), "member");
  }

  @Test
  void aSeparateCaReplacesTheAddress() throws Exception {
    nodes.peerPki = new TestPki(dir.resolve("peers"), "peers");
    nodes.pki.issue("shop", TestPki.Form.PKCS8_EC);
    assertRefused(nodes.files(nodes.pki, "shop"), "has no valid chain");
    nodes.peerPki.issueLikeHelm("behind-nat");
    awaitHeard(nodes.start("behind-nat", 2, nodes.files(nodes.peerPki, "behind-nat")), "member");
  }

  @Test
  void aRevokedNodeLosesItsConnection() throws Exception {
    Path list = nodes.pki.revoke(dir.resolve("peers.crl"));
    GossipNode stolen = nodes.start("stolen", 0);
    nodes.flags = List.of("peer-crl-file=" + list);
    GossipNode member = nodes.start("member", 1);
    awaitHeard(stolen, "member");
    nodes.pki.revoke(list, "stolen");
    awaitProblem(member, "its certificate is revoked");
    awaitProblem(stolen, "peer certificate");
  }

  @Test
  void aNodeThatChangesItsModeSpeaksWithBothKinds() throws Exception {
    Optional<TestCa> caKey = Optional.of(new TestCa(dir.resolve("ca.key")));
    GossipNode before = nodes.start("before", 0);
    GossipNode after = nodes.start("after", 1, nodes.issue("after", 1), caKey, false);
    awaitProblem(before, "it has a caKey");
    GossipNode changing = nodes.start("changing", 2, nodes.issue("changing", 2), caKey, true);
    awaitHeard(before, "changing");
    awaitHeard(after, "changing");
    awaitHeard(changing, "before");
    awaitHeard(changing, "after");
    assertEquals(List.of("changing"), reachable(after));
  }
}
