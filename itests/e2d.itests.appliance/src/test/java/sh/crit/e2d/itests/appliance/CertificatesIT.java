package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Ports;
import sh.crit.e2d.testkit.net.TestPki;
import sh.crit.e2d.testkit.room.Seats;

/**
 * Mutual TLS with the files from {@code certs init} alone: one node uses issued certificates, and
 * the others only have the CA.
 */
@Tag("long")
@Seats(Seats.CLUSTER)
class CertificatesIT {
  private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");

  @TempDir Path dir;
  private final List<Node> nodes = new ArrayList<>();

  @AfterEach
  void stopAll() {
    nodes.forEach(Node::close);
  }

  @Test
  void threeNodesRefuseClientsWithoutTheirCertificates() throws Exception {
    Path pki = init("pki");
    Path foreign = init("foreign");
    Path copied = asPeopleCopyThem(pki);
    Ports ports = Ports.free(HOSTS);
    for (String host : HOSTS) {
      List<String> pairs = nodes.isEmpty() ? List.of("ca", "server", "peer") : List.of("ca");
      Path own = nodes.isEmpty() ? copied : pki;
      nodes.add(Node.of(dir.resolve(host), new Loopback(host, ports), settings(own, pairs)));
    }
    nodes.forEach(Node::run);
    nodes.forEach(node -> node.awaitServing(HOSTS.size()));

    String url = nodes.get(0).clientUrl("https");
    etcdctl(url, pki, pki, "put", "a", "b").orFail();
    assertEquals("a\nb\n", etcdctl(nodes.get(2).clientUrl("https"), pki, pki, "get", "a").orFail());
    for (Node node : nodes) {
      assertTrue(etcdctl(node.clientUrl("https"), pki, foreign, "get", "a").exit() != 0);
    }
    TestPki ours = new TestPki(dir.resolve("late"), pki.resolve("ca.crt"), pki.resolve("ca.key"));
    ours.issue("late", TestPki.Form.PKCS8_EC, Instant.now().minusSeconds(60));
    for (String host : HOSTS) {
      for (int port : List.of(ports.client(), ports.peer(), ports.gossip())) {
        TrustingClient.WITHOUT_CERTIFICATE.assertKeptOut(host, port);
        TrustingClient.with(foreign.resolve("client.crt"), foreign.resolve("client.key"))
            .assertKeptOut(host, port);
        TrustingClient.with(ours.cert("late"), ours.key("late")).assertKeptOut(host, port);
      }
    }
    issueAndRenewAClient(pki, ours, ports);
  }

  private void issueAndRenewAClient(Path pki, TestPki ours, Ports ports) throws Exception {
    Path shop = dir.resolve("shop");
    Path file = shop.resolve("client.crt");
    nodes.get(0).e2d("certs", "issue", "client", "--days", "20", "--dir", shop.toString()).orFail();
    assertTrue(nodes.get(1).e2d("certs", "list").orFail().contains("client"));

    ours.issue("ending", TestPki.Form.PKCS8_EC, Instant.now().plusSeconds(3600));
    String ending = ours.cert("ending").toString();
    nodes.get(0).e2d("certs", "remember", ending);
    Commands.Result listed = nodes.get(1).e2d("certs", "list");
    assertTrue(listed.exit() == 1 && listed.out().contains("expires on"), listed.toString());

    nodes.get(2).e2d("certs", "renew", file.toString(), ending, "--days", "9").orFail();
    nodes.get(1).e2d("certs", "list").orFail();
    etcdctl(nodes.get(0).clientUrl("https"), pki, shop, "get", "a").orFail();
    TrustingClient.with(file, shop.resolve("client.key")).assertKeptOut(HOSTS.get(0), ports.peer());
  }

  /** With a byte-order mark, in UTF-16, as DER, in one line, and joined without a line end. */
  private Path asPeopleCopyThem(Path pki) throws IOException {
    Path to = Files.createDirectory(dir.resolve("copied"));
    for (String key : List.of("ca.key", "server.key", "peer.key")) {
      Files.copy(pki.resolve(key), to.resolve(key), StandardCopyOption.COPY_ATTRIBUTES);
    }
    String ca = Files.readString(pki.resolve("ca.crt"));
    String server = Files.readString(pki.resolve("server.crt"));
    String peer = Files.readString(pki.resolve("peer.crt")).replaceAll("-----[A-Z ]+-----", "");
    Files.writeString(to.resolve("ca.crt"), "\uFEFF" + ca);
    Files.writeString(to.resolve("server.crt"), server.strip() + ca);
    Files.write(to.resolve("peer.crt"), Base64.getMimeDecoder().decode(peer));
    Path serverKey = to.resolve("server.key");
    Files.writeString(serverKey, Files.readString(serverKey), StandardCharsets.UTF_16);
    Path peerKey = to.resolve("peer.key");
    Files.writeString(peerKey, Files.readString(peerKey).replace('\n', ' '));
    return to;
  }

  @Test
  void anAuthorityForServersAloneIsToldBeforeTheStart() throws Exception {
    TestPki root = new TestPki(dir.resolve("root"));
    TestPki servers = root.intermediateForServers(dir.resolve("servers"));
    servers.issue("server", TestPki.Form.PKCS8_EC);
    Files.write(
        servers.cert("server"), Files.readAllBytes(servers.caCert), StandardOpenOption.APPEND);
    Files.setPosixFilePermissions(servers.key("server"), Set.of(PosixFilePermission.OWNER_READ));
    String settings =
        "caCert: %s%nserverCert: %s%nserverKey: %s"
            .formatted(root.caCert, servers.cert("server"), servers.key("server"));
    Node node =
        Node.of(dir.resolve("node"), new Loopback(HOSTS.get(0), Ports.free(HOSTS)), settings);
    nodes.add(node);

    assertRefused(node.e2d("config", "validate"), "may not sign for use as client");
    assertRefused(node.bin("start"), "may not sign for use as client");
    assertFalse(Files.exists(node.dataDir()));
  }

  @Test
  void keepsExistingFilesAndReportsMistakesInOneLine() throws IOException {
    Path pki = init("pki");
    String key = Files.readString(pki.resolve("ca.key"));
    String kept = certs("--dir", pki.toString()).orFail();
    assertEquals(8, kept.lines().filter(line -> line.startsWith("kept " + pki)).count(), kept);
    assertEquals(key, Files.readString(pki.resolve("ca.key")));

    Files.delete(pki.resolve("peer.key"));
    assertRefused(certs("--dir", pki.toString()), pki.resolve("peer.crt").toString());
    assertRefused(certs("--hosts", "10.0.0.1:2379"), "'10.0.0.1:2379'");
    assertRefused(certs("--keys", "dsa"), "--keys must be ecdsa|rsa, not 'dsa'");
    assertRefused(certs("--days", "20000", "--ca-days", "30"), "--ca-days");
    assertRefused(Commands.attempt(List.of(Distribution.bin("e2d"), "certs")), "e2d help certs");
  }

  private static void assertRefused(Commands.Result result, String named) {
    assertEquals(2, result.exit(), result.out() + result.err());
    assertEquals(1, result.err().lines().count(), result.err());
    assertTrue(result.err().contains(named), result.err());
  }

  private Path init(String name) {
    Path pki = dir.resolve(name);
    certs("--dir", pki.toString(), "--hosts", String.join(",", HOSTS)).orFail();
    return pki;
  }

  private static Commands.Result certs(String... flags) {
    List<String> line = new ArrayList<>(List.of(Distribution.bin("e2d"), "certs", "init"));
    line.addAll(List.of(flags));
    return Commands.attempt(line);
  }

  private static String settings(Path pki, List<String> pairs) {
    StringBuilder text = new StringBuilder("requiredClusterSize: 3\n");
    for (String pair : pairs) {
      text.append("%sCert: %s%n".formatted(pair, pki.resolve(pair + ".crt")));
      text.append("%sKey: %s%n".formatted(pair, pki.resolve(pair + ".key")));
    }
    return text + "discovery: {initialPeers: [127.0.0.1, 127.0.0.2, 127.0.0.3]}\n";
  }

  private static Commands.Result etcdctl(String url, Path ca, Path pki, String... arguments) {
    List<String> line =
        new ArrayList<>(
            List.of(
                Distribution.etcd("etcdctl"),
                "--endpoints",
                url,
                "--dial-timeout=5s",
                "--cacert",
                ca.resolve("ca.crt").toString(),
                "--cert",
                pki.resolve("client.crt").toString(),
                "--key",
                pki.resolve("client.key").toString()));
    line.addAll(List.of(arguments));
    return Commands.attempt(line, Map.of(), "");
  }
}
