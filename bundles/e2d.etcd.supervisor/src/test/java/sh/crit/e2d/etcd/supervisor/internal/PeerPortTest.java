package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
import sh.crit.e2d.testkit.net.TestPki;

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
  void anotherCaIsReportedOnlyIfAddressesAreNotChecked() throws Exception {
    String other = new TestPki(dir.resolve("other")).caCert.toString();
    String flag = "--experimental-peer-skip-client-san-verification=";

    assertEquals(Optional.empty(), PeerPort.warning(other, List.of(flag + false)));
    assertTrue(PeerPort.warning(other, List.of(flag + true)).isPresent());
  }
}
