package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Pki;
import sh.crit.e2d.itests.harness.Ports;
import sh.crit.e2d.itests.harness.history.Audit;
import sh.crit.e2d.itests.harness.history.History;
import sh.crit.e2d.itests.harness.history.Load;
import sh.crit.e2d.testkit.net.TestPki;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * A cluster that was bootstrapped without certificates changes to mutual TLS while clients write.
 * One node gets issued certificates, and the others only have the CA.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Slots(Slots.CLUSTER)
class TlsChangeIT {
  private static final String HOSTS = String.join(",", ThreeNodes.HOSTS);

  private Path dir;
  private ThreeNodes cluster;
  private List<Node> nodes;
  private Pki pki;
  private TestPki issuer;

  @BeforeAll
  void form(@TempDir Path temporary) throws Exception {
    dir = temporary;
    pki = Pki.create(dir.resolve("pki"), "--hosts", HOSTS);
    issuer = new TestPki(dir.resolve("issued"), pki.file("ca.crt"), pki.file("ca.key"));
    cluster = new ThreeNodes(dir);
    nodes = cluster.all();
    cluster.form();
  }

  @AfterAll
  void close() {
    cluster.close();
  }

  @Test
  @Order(1)
  void theChangeLosesNoAcknowledgedWrite() throws IOException {
    cluster.configure(nodes.get(0), allPairsOf(asPeopleCopyThem()));
    nodes.subList(1, 3).forEach(node -> cluster.configure(node, pki.settings()));
    History history = new History();
    List<EtcdConnection> members = cluster.connect(pki.access());

    try (Load secured = load(history, members)) {
      try (Load plain = load(history, cluster.connect(Access.OPEN))) {
        nodes.forEach(node -> exchange(node, Map.of("E2D_ALLOW_PLAINTEXT", "true")));
        nodes.forEach(TlsChangeIT::awaitNothingWanted);
        plain.awaitWrite();
        secured.awaitWrite();
      }
      nodes.forEach(node -> exchange(node, Map.of()));
      nodes.forEach(TlsChangeIT::awaitNothingWanted);
      secured.awaitWrite();
    }

    assertAllSecured();
    Audit.of(history, members);
    assertEquals(List.of(), history.violations());
    assertEquals("kept\nthrough all changes\n", pki.etcdctl(nodes.get(2), "get", "kept").orFail());
  }

  @Test
  @Order(2)
  void allPortsRefuseMissingForeignAndExpiredCertificates() throws Exception {
    Pki foreign = Pki.create(dir.resolve("foreign"), "--hosts", HOSTS);
    issuer.issue("late", TestPki.Form.PKCS8_EC, Instant.now().minusSeconds(60));
    List<TrustingClient> strangers =
        List.of(
            TrustingClient.WITHOUT_CERTIFICATE,
            TrustingClient.with(foreign.file("client.crt"), foreign.file("client.key")),
            TrustingClient.with(issuer.cert("late"), issuer.key("late")));
    Ports ports = cluster.ports();

    for (String host : ThreeNodes.HOSTS) {
      for (int port : List.of(ports.client(), ports.peer(), ports.gossip())) {
        for (TrustingClient stranger : strangers) {
          stranger.assertKeptOut(host, port);
        }
      }
    }
  }

  @Test
  @Order(3)
  void oneNodeIssuesAClientCertificateAndAnotherRenewsIt() throws Exception {
    Pki shop = new Pki(dir.resolve("shop"));
    Path file = shop.file("client.crt");
    nodes.get(0).e2d("certs", "issue", "client", "--days", "20", "--dir", "" + shop.dir()).orFail();
    assertTrue(nodes.get(1).e2d("certs", "list").orFail().contains("client"));
    issuer.issue("ending", TestPki.Form.PKCS8_EC, Instant.now().plusSeconds(3600));
    String ending = issuer.cert("ending").toString();
    nodes.get(0).e2d("certs", "remember", ending);
    Commands.Result listed = nodes.get(1).e2d("certs", "list");
    assertTrue(listed.exit() == 1 && listed.out().contains("expires on"), listed.toString());

    nodes.get(2).e2d("certs", "renew", file.toString(), ending, "--days", "9").orFail();

    nodes.get(1).e2d("certs", "list").orFail();
    Files.copy(pki.file("ca.crt"), shop.file("ca.crt"));
    shop.etcdctl(nodes.get(0), "get", "kept").orFail();
    TrustingClient.with(file, shop.file("client.key"))
        .assertKeptOut(nodes.get(0).address(), cluster.ports().peer());
  }

  private static Load load(History history, List<EtcdConnection> members) {
    return new Load(history, members, Duration.ofSeconds(1), Duration.ofSeconds(5));
  }

  private static String allPairsOf(Path files) {
    return Stream.of("ca", "server", "peer")
        .map(pair -> "%1$sCert: %2$s/%1$s.crt%n%1$sKey: %2$s/%1$s.key%n".formatted(pair, files))
        .collect(Collectors.joining());
  }

  /** With a byte-order mark, in UTF-16, as DER, in one line, and joined without a line end. */
  private Path asPeopleCopyThem() throws IOException {
    Path to = Files.createDirectory(dir.resolve("copied"));
    for (String key : List.of("ca.key", "server.key", "peer.key")) {
      Files.copy(pki.file(key), to.resolve(key), StandardCopyOption.COPY_ATTRIBUTES);
    }
    String ca = Files.readString(pki.file("ca.crt"));
    String server = Files.readString(pki.file("server.crt"));
    String peer = Files.readString(pki.file("peer.crt")).replaceAll("-----[A-Z ]+-----", "");
    Files.writeString(to.resolve("ca.crt"), "\uFEFF" + ca);
    Files.writeString(to.resolve("server.crt"), server.strip() + ca);
    Files.write(to.resolve("peer.crt"), Base64.getMimeDecoder().decode(peer));
    Path serverKey = to.resolve("server.key");
    Files.writeString(serverKey, Files.readString(serverKey), StandardCharsets.UTF_16);
    Path peerKey = to.resolve("peer.key");
    Files.writeString(peerKey, Files.readString(peerKey).replace('\n', ' '));
    return to;
  }

  /** Only the appliance ends, and another one adopts the running etcd. */
  private static void exchange(Node node, Map<String, String> environment) {
    long etcd = await("a running etcd").until(node::etcd, Optional::isPresent).orElseThrow().pid();
    node.e2d("detach").orFail();
    await().until(() -> node.jvm().isEmpty());
    assertEquals(etcd, node.etcd().orElseThrow().pid());
    node.environment(environment);
    node.run();
  }

  private static void awaitNothingWanted(Node node) {
    node.awaitStatus(
        "to have restarted its etcd as configured",
        s ->
            s.get("state").getAsString().equals("running")
                && s.getAsJsonArray("members").size() == 3
                && s.getAsJsonArray("waitingFor").isEmpty());
  }

  private void assertAllSecured() {
    for (Node node : cluster.all()) {
      for (JsonElement member : node.members()) {
        JsonObject each = member.getAsJsonObject();
        assertTrue(each.get("peerUrl").getAsString().startsWith("https://"), each.toString());
        assertTrue(each.get("clientUrl").getAsString().startsWith("https://"), each.toString());
      }
      assertNotEquals(
          0,
          node.etcdctl("--command-timeout=5s", "get", "kept").exit(),
          "clients without TLS are refused");
      assertEquals(cluster.clusterId(), node.reports("clusterId"));
    }
  }
}
