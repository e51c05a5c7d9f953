package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.gossip.PeerCertificates.CommonNames;
import sh.crit.e2d.testkit.net.TestPki;
import sh.crit.e2d.transport.tls.PortTrust;

/** Which certificates a real etcd admits as members, and what the node says of that. */
@Tag("long")
class PeerPortTest {
  @TempDir Path dir;
  private TestNode node;

  @BeforeEach
  void create() throws Exception {
    node = new TestNode("n1", dir.resolve("data"));
    node.pki = new TestPki(dir.resolve("pki"), "etcd authority");
    node.pki.issue("server", TestPki.Form.PKCS8_EC);
    node.pki.issue("peer", TestPki.Form.PKCS8_EC);
    node.pki.issueLikeHelm("earlier");
    node.pki.issueLikeHelm("present", "0.0.0.0");
  }

  @AfterEach
  void end() {
    node.close();
  }

  private EtcdSupervisor start() throws Exception {
    EtcdSupervisor supervisor = node.supervisor();
    List<Ballot.InitialMember> alone =
        List.of(new Ballot.InitialMember("n1", node.settings().advertisePeer().text()));
    supervisor.start(new EtcdLaunch("n1", EtcdLaunch.Mode.BOOTSTRAP, alone, "token", false, ""));
    node.awaitServing();
    return supervisor;
  }

  private void admitOnlyPeers() {
    node.flags =
        Stream.concat(node.flags.stream(), Stream.of("--peer-cert-allowed-cn=peer")).toList();
  }

  private boolean admits(String name) throws Exception {
    PemFiles pem =
        new PemFiles("" + node.pki.caCert, "" + node.pki.cert(name), "" + node.pki.key(name));
    URI members = URI.create(node.settings().advertisePeer().text() + "/members");
    HttpsURLConnection connection =
        (HttpsURLConnection) members.toURL().openConnection(Proxy.NO_PROXY);
    connection.setSSLSocketFactory(pem.context().getSocketFactory());
    try {
      return connection.getResponseCode() == 200;
    } catch (IOException e) {
      return false;
    } finally {
      connection.disconnect();
    }
  }

  private static boolean warns(EtcdSupervisor supervisor) {
    return supervisor.warnings().toString().contains("accepted on the peer port");
  }

  @Test
  void aCertificateWithoutAnAddressGetsInUntilEtcdHasRestarted() throws Exception {
    EtcdSupervisor supervisor = start();

    assertTrue(admits("earlier"));
    assertFalse(admits("present"));
    assertTrue(warns(supervisor));
    admitOnlyPeers();
    assertTrue(warns(node.supervisor()));
  }

  @Test
  void theFlagForTheCommonNameKeepsItOut() throws Exception {
    admitOnlyPeers();
    EtcdSupervisor supervisor = start();

    assertTrue(admits("peer"));
    assertFalse(admits("earlier"));
    assertFalse(warns(supervisor));
  }

  @Test
  void aHalfRenewedCertificateAndABrokenListAreReported() throws Exception {
    Path list = node.pki.revoke(dir.resolve("ca.crl"));
    node.flags = Stream.concat(node.flags.stream(), Stream.of("--peer-crl-file=" + list)).toList();
    EtcdSupervisor supervisor = start();
    assertFalse(supervisor.warnings().toString().contains("refuses new connections"));
    Files.writeString(list, "moved");
    assertFalse(admits("peer"));
    assertTrue(supervisor.warnings().toString().contains("is not a certificate revocation list"));
    Files.copy(
        node.pki.cert("earlier"), node.pki.cert("server"), StandardCopyOption.REPLACE_EXISTING);
    assertTrue(supervisor.warnings().toString().contains("server.crt is not the certificate of"));
  }

  /** Gives the member a peer certificate with the name of those that e2d issues. */
  private void useIssuedName() throws Exception {
    node.pki.issue("e2d-peer", TestPki.Form.PKCS8_EC);
    Files.copy(
        node.pki.cert("e2d-peer"), node.pki.cert("peer"), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(node.pki.key("e2d-peer"), node.pki.key("peer"), StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void certificatesFromE2dNeedNoFlag() throws Exception {
    useIssuedName();
    EtcdSupervisor supervisor = start();
    assertTrue(admits("peer"));
    assertFalse(admits("earlier"));
    assertFalse(warns(supervisor));
    assertEquals(List.of(), supervisor.binaryManager().difference().wanted());
    node.peerNames = Map.of("https://10.0.0.2:2380", "db2");
    assertTrue(
        supervisor.warnings().toString().contains("peer-cert-allowed-cn 'e2d-peer,db2'"),
        supervisor.warnings().toString());
  }

  private List<String> restrict(String... others) throws Exception {
    List<Ballot.InitialMember> members =
        Stream.concat(Stream.of(node.settings().advertisePeer().text()), Stream.of(others))
            .map(url -> new Ballot.InitialMember(url, url))
            .toList();
    return new PeerPort(node.settings(), () -> new CommonNames(node.peerNames, true))
        .restrict(
            node.settings(),
            new EtcdLaunch("n1", EtcdLaunch.Mode.JOIN, members, "token", false, ""));
  }

  @Test
  void noMemberIsLockedOut() throws Exception {
    String other = "https://10.0.0.2:2380";
    assertEquals(List.of(), restrict(), "its own certificate is not from e2d");
    useIssuedName();
    assertEquals(List.of(), restrict(other), "the other's certificate is unknown");
    node.peerNames = Map.of(other, "db2");
    assertEquals(List.of(), restrict(other));
    node.peerNames = Map.of(other, "e2d-peer");
    assertEquals(List.of("--peer-cert-allowed-cn=e2d-peer"), restrict(other));
    node.peerNames = Map.of();
    assertEquals(List.of("--peer-cert-allowed-cn=e2d-peer"), restrict(other), "after an outage");
    List<String> usual = node.flags;
    admitOnlyPeers();
    assertEquals(List.of(), restrict(other), "the operator's list wins");
    node.flags = usual;
    assertEquals(List.of(), restrict(other), "that list may have admitted others");
  }

  @Test
  void theWarningPrintsTheNamesOfAllMembers() throws Exception {
    var notices =
        new PeerPort(node.settings(), () -> new CommonNames(Map.of("a", "db 2"), true))
            .problem(List.of());
    var early = new PeerPort(node.settings(), () -> CommonNames.UNKNOWN).problem(List.of());
    assertFalse(
        early.orElseThrow().remedy().contains("config set"), "it would lock the others out");
    assertTrue(
        notices.toString().contains("etcd.flags.peer-cert-allowed-cn 'db 2,peer'"),
        notices.toString());
  }

  @Test
  void anEtcdThatRunsWithoutTheFlagIsReported() throws Exception {
    useIssuedName();
    assertTrue(
        new PeerPort(node.settings(), () -> new CommonNames(Map.of(), true))
            .problem(List.of())
            .toString()
            .contains("e2d restart --all"));
  }

  @Test
  void aCaThatHasIssuedTheServerCertificateIsNotSeparate() throws Exception {
    TestPki issuing = node.pki.intermediateForServers(dir.resolve("issuing"));
    issuing.issueForServer("server");
    assertTrue(
        PortTrust.isSeparate(issuing.caCert, List.of(node.pki.caCert, node.pki.cert("server"))));
    assertFalse(
        PortTrust.isSeparate(issuing.caCert, List.of(node.pki.caCert, issuing.cert("server"))));
    assertFalse(PortTrust.isSeparate(node.pki.caCert, List.of(issuing.caCert)));
  }
}
