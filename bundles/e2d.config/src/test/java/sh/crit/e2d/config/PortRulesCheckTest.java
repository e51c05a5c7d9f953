package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.internal.machine.Occasion;
import sh.crit.e2d.config.internal.machine.PortRulesCheck;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.testkit.net.TestPki;
import sh.crit.e2d.transport.tls.PemFile;

/** Revocation lists and names with which etcd would start, and then refuse its clients or peers. */
class PortRulesCheckTest {
  @TempDir Path dir;
  private TestPki pki;
  private Path list;

  @BeforeEach
  void setUp() throws Exception {
    pki = new TestPki(dir);
    pki.issue("db1", TestPki.Form.PKCS8_EC);
    list = dir.resolve("ca.crl");
  }

  private Problems check(String flags, Occasion occasion, boolean etcdRuns) throws Exception {
    String yaml =
        """
        apiVersion: e2d.crit.sh/v1beta1
        dataDir: %1$s/data
        cluster: {size: 3}
        discovery: {initialPeers: [10.0.0.1, 10.0.0.2, 10.0.0.3]}
        tls: {caCert: %1$s/ca.crt, serverCert: %1$s/db1.crt, serverKey: %1$s/db1.key, peerCert: %1$s/db1.crt, peerKey: %1$s/db1.key}
        etcd: {flags: {%2$s}}
        """
            .formatted(dir, flags);
    Problems problems = new Problems();
    new PortRulesCheck(Loading.loaded(yaml, Map.of()), occasion, etcdRuns, problems).check();
    return problems;
  }

  private void assertErrors(String flags, Occasion occasion, String... expected) throws Exception {
    List<String> lines = Loading.lines(check(flags, occasion, false).errors());
    assertEquals(expected.length, lines.size(), lines.toString());
    for (String text : expected) {
      assertTrue(lines.getFirst().contains(text), lines.toString());
    }
  }

  private void assertListErrors(String... expected) throws Exception {
    assertErrors("client-crl-file: " + list, new Occasion.Start(), expected);
    assertErrors("peer-crl-file: " + list, new Occasion.Start(), expected);
  }

  @Test
  void refusesAListThatEtcdCannotRead() throws Exception {
    assertListErrors("cannot be read");
    Files.createFile(list);
    assertListErrors("is not a certificate revocation list");
    Files.copy(pki.caCert, list, StandardCopyOption.REPLACE_EXISTING);
    assertListErrors("is not a certificate revocation list");
    assertEquals(List.of(), check("client-crl-file: " + list, new Occasion.Start(), true).errors());
    pki.revoke(list);
    assertListErrors();
    pki.revoke(list, "db1");
    assertListErrors("is revoked by " + list);
  }

  @Test
  void theVersionOfEtcdDecidesOnPemAndOnLists() throws Exception {
    Files.writeString(list, PemFile.block("X509 CRL", Files.readAllBytes(pki.revoke(list))));
    assertListErrors("openssl crl -in " + list + " -outform DER");
    NodeFiles files = new NodeFiles(dir.resolve("data"));
    Files.createDirectories(files.member());
    Files.createDirectories(files.home());
    Files.writeString(files.etcdLaunch(), "1\netcd Version: 3.5.15\n");
    assertListErrors();
    assertErrors("peer-cert-allowed-cn: 'db1,db2'", new Occasion.Start());
    Files.writeString(files.etcdLaunch(), "1\netcd Version: 3.5.14\n");
    assertErrors("peer-cert-allowed-cn: 'db1,db2'", new Occasion.Start(), "as one name");
  }

  @Test
  void refusesAnotherPeerCertificateUntilItsNameIsListed() throws Exception {
    Occasion change = new Occasion.Change(Optional.empty(), List.of(Keys.PEER_CERT));
    assertErrors("", change);
    assertErrors("peer-cert-allowed-cn: e2d-peer", change, "add its common name 'db1'");
    assertErrors("peer-cert-allowed-cn: e2d-peer", new Occasion.Start());
    new NodeMemory(dir.resolve("data"), List.of()).restrictedPeerPort().keep("true");
    assertErrors("", change, "to \"e2d-peer,db1\" on all nodes");
    assertErrors("peer-cert-allowed-cn: 'e2d-peer,db1'", change);
  }
}
