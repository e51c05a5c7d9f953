package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static sh.crit.e2d.gossip.contract.SampleNodes.free;
import static sh.crit.e2d.gossip.contract.SampleNodes.node;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.gossip.internal.link.PeerIdentity;
import sh.crit.e2d.testkit.net.TestPki;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.transport.tls.PortTrust;

/** Starts gossip nodes with peer certificates from one CA, and no CA key. */
final class CertifiedNodes implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(2);

  final TestPki pki;
  final List<HostPort> seeds = List.of(free("127.0.0.1"), free("127.0.0.2"), free("127.0.0.3"));
  List<String> flags = List.of();
  TestPki peerPki;
  private final List<GossipNode> nodes = new ArrayList<>();

  CertifiedNodes(Path dir) throws Exception {
    pki = new TestPki(dir.resolve("pki"));
    peerPki = pki;
  }

  PeerIdentity.Settings files(TestPki issuer, String name) {
    return new PeerIdentity.Settings(
        issuer.cert(name),
        issuer.key(name),
        new PortTrust(peerPki.caCert, PortRules.ofPeers(flags)),
        List.of(pki.caCert));
  }

  /** Issues a certificate for the address of a seed. */
  PeerIdentity.Settings issue(String name, int seed) throws Exception {
    peerPki.issueLikeHelm(name, seeds.get(seed).host());
    return files(peerPki, name);
  }

  GossipNode start(String name, int seed) throws Exception {
    return start(name, seed, issue(name, seed));
  }

  /** Starts a node without TLS if the certificate is null. */
  GossipNode start(String name, int seed, PeerIdentity.Settings certificate) {
    return start(name, seed, certificate, Optional.empty(), false);
  }

  GossipNode start(
      String name,
      int seed,
      PeerIdentity.Settings certificate,
      Optional<TestCa> caKey,
      boolean plaintext) {
    HostPort address = seeds.get(seed);
    GossipNode node =
        new GossipNode(
            new GossipSettings(
                address,
                address,
                caKey.map(TestCa::keyFile),
                Optional.ofNullable(certificate),
                plaintext),
            caKey.map(TestCa::ofHolder).orElse(GossipCredentials.NONE),
            System::nanoTime);
    nodes.add(node);
    node.publish(node(name, address));
    node.seeds(seeds);
    return node;
  }

  /** Waits for a message from a peer that was sent after this call. */
  static void awaitHeard(GossipNode node, String peer) {
    long since = System.nanoTime();
    await()
        .atMost(PATIENCE)
        .until(() ->
            node.sightings().stream()
                .anyMatch(
                    seen -> seen.info().name().equals(peer) && seen.lastSeenNanos() - since > 0));
  }

  static void awaitProblem(GossipNode node, String text) {
    await().atMost(PATIENCE).until(() -> node.state().problem(), problem -> problem.contains(text));
  }

  @Override
  public void close() {
    nodes.forEach(GossipNode::close);
  }
}
