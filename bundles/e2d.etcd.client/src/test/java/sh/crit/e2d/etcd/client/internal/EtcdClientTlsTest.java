package sh.crit.e2d.etcd.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdContent.Snapshot;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.etcd.client.EtcdUsers;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.TestPki;
import sh.crit.e2d.transport.EtcdUser;
import sh.crit.e2d.transport.tls.PemFile;

@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class EtcdClientTlsTest {
  private static final Duration TIME = Duration.ofSeconds(10);

  @TempDir Path dir;
  private TestPki pki;
  private RealEtcd etcd;

  @BeforeEach
  void startEtcdWithClientCertificates() throws Exception {
    pki = new TestPki(dir.resolve("pki"));
    pki.issue("server", TestPki.Form.PKCS8_EC);
    etcd =
        new RealEtcd("a", dir, "https")
            .with("--cert-file=" + pki.cert("server"))
            .with("--key-file=" + pki.key("server"))
            .with("--trusted-ca-file=" + pki.caCert)
            .with("--client-cert-auth");
    etcd.foundAlone().awaitServing();
  }

  @AfterEach
  void endProcesses() {
    etcd.kill();
  }

  @Test
  void readsKeysInAllFormats() throws Exception {
    for (TestPki.Form form : TestPki.Form.values()) {
      pki.issue(form.name(), form);
      try (EtcdClient client = client(pki, form.name())) {
        await()
            .atMost(Duration.ofMinutes(2))
            .until(() -> client.cluster().status(etcd.clientUrl, TIME).leaderId() != 0);
        assertEquals(
            1, client.cluster().read(List.of(etcd.clientUrl), TIME).members().size(), form.name());
      }
    }
  }

  @Test
  void aClientWithoutACertificateOfTheCaIsRefused() throws Exception {
    try (EtcdClient client = new EtcdClient(new PemFiles(pki.caCert.toString(), "", ""))) {
      assertUnreachable(client);
    }
    TestPki other = new TestPki(dir.resolve("other"));
    other.issue("server", TestPki.Form.PKCS8_EC);
    try (EtcdClient client = client(other, "server")) {
      String message = assertUnreachable(client).getMessage();
      assertTrue(message.contains("path"), message);
    }
  }

  /** With TLS 1.3 the refusal comes after the handshake, while the call is being sent. */
  @Test
  void aRefusedCertificateIsAlwaysNamed() throws Exception {
    try (EtcdClient client = new EtcdClient(new PemFiles(pki.caCert.toString(), "", ""))) {

      for (int i = 0; i < 20; i++) {
        String message = assertUnreachable(client).getMessage();
        assertTrue(message.contains("certificate"), message);
      }
    }
  }

  @Test
  void statisticsHaveMetricsAndTheLastStatusWhileEtcdAnswers() throws Exception {
    pki.issue("client", TestPki.Form.PKCS8_EC);
    try (EtcdClient client = client(pki, "client")) {
      EtcdStatistics statistics = client.statistics();
      assertEquals(Optional.empty(), statistics.lastStatus(etcd.clientUrl));
      long cluster = client.cluster().read(List.of(etcd.clientUrl), TIME).clusterId();

      assertEquals(cluster, statistics.lastStatus(etcd.clientUrl).orElseThrow().clusterId());
      assertEquals(
          List.of("etcd_server_has_leader 1"),
          statistics.metrics(etcd.clientUrl, List.of("etcd_server_has_leader"), TIME));

      etcd.kill();
      assertThrows(E2dException.class, () -> client.cluster().status(etcd.clientUrl, TIME));
      assertEquals(Optional.empty(), statistics.lastStatus(etcd.clientUrl));
      assertThrows(E2dException.class, () -> statistics.metrics(etcd.clientUrl, List.of(), TIME));
    }
  }

  /** Snapshots have a connection of their own. */
  @Test
  void aSnapshotUsesTlsToo() throws Exception {
    pki.issue("client", TestPki.Form.PKCS8_EC);
    try (EtcdClient client = client(pki, "client");
        Snapshot snapshot = client.content().snapshot(etcd.clientUrl, TIME)) {
      assertEquals(
          snapshot.bytes().orElseThrow(),
          snapshot.stream().readAllBytes().length,
          "the complete snapshot");
    }
    TestPki other = new TestPki(dir.resolve("other"));
    other.issue("server", TestPki.Form.PKCS8_EC);
    for (PemFiles wrong :
        List.of(
            new PemFiles(pki.caCert.toString(), "", ""),
            new PemFiles(
                other.caCert.toString(),
                other.cert("server").toString(),
                other.key("server").toString()))) {
      try (EtcdClient client = new EtcdClient(wrong)) {
        E2dException refusal =
            assertThrows(E2dException.class, () -> client.content().snapshot(etcd.clientUrl, TIME));
        assertEquals(ErrorCode.UNREACHABLE, refusal.code(), refusal.getMessage());
        assertEquals(1, refusal.getMessage().lines().count());
      }
    }
  }

  @Test
  void callsAndWatchesCheckTheNameInTheCertificate() throws Exception {
    String other = "https://gateway.invalid:4001";
    PemFiles pem =
        new PemFiles(
            pki.caCert.toString(), pki.cert("server").toString(), pki.key("server").toString());
    try (EtcdClient client =
        new EtcdClient(
            pem,
            new EtcdUser("", ""),
            List.of(),
            OwnListener.of(other, etcd.clientUrl),
            () -> 0,
            Optional.empty(),
            PemFiles.NONE)) {
      client.changes().watch(etcd.clientUrl, 1, TIME).close();
      for (Executable call :
          List.<Executable>of(
              () -> client.cluster().status(other, TIME),
              () -> client.changes().watch(other, 1, TIME))) {
        String message = assertThrows(E2dException.class, call).getMessage();
        assertTrue(message.contains("matching gateway.invalid"), message);
      }
    }
  }

  @Test
  void theCommonNameOfACertificateIsAUser() throws Exception {
    etcdctl("user", "add", "root", "--no-password");
    etcdctl("user", "grant-role", "root", "root");
    etcdctl("user", "add", "server", "--no-password");
    etcdctl("user", "grant-role", "server", "root");
    etcdctl("auth", "enable");
    pki.issue("client", TestPki.Form.PKCS8_EC);

    try (EtcdClient node = client(pki, "server");
        EtcdClient client = client(pki, "client")) {
      assertEquals(1, node.cluster().read(List.of(etcd.clientUrl), TIME).members().size());
      node.content().snapshot(etcd.clientUrl, TIME).close();
      assertThrows(E2dException.class, () -> client.cluster().read(List.of(etcd.clientUrl), TIME));
    }
  }

  private void etcdctl(String... arguments) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--cacert=" + pki.caCert,
                "--cert=" + pki.cert("server"),
                "--key=" + pki.key("server")));
    all.addAll(List.of(arguments));
    etcd.etcdctl(all.toArray(String[]::new));
  }

  @Test
  void aRenewedCertificateIsUsedWithoutARestart() throws Exception {
    TestPki other = new TestPki(dir.resolve("other"));
    other.issue("client", TestPki.Form.PKCS8_EC);
    pki.issue("client", TestPki.Form.PKCS8_EC);
    Path cert = dir.resolve("client.crt");
    Path key = dir.resolve("client.key");
    Files.copy(other.cert("client"), cert);
    Files.copy(other.key("client"), key);
    try (EtcdClient client =
        new EtcdClient(new PemFiles(pki.caCert.toString(), cert.toString(), key.toString()))) {
      assertUnreachable(client);

      Files.writeString(cert, Files.readString(pki.cert("client")));
      Files.writeString(key, Files.readString(pki.key("client")));

      assertEquals("3.", client.cluster().status(etcd.clientUrl, TIME).version().substring(0, 2));
    }
  }

  @Test
  void anInvalidKeyFileIsNamed() throws Exception {
    Path key = Files.writeString(dir.resolve("broken.key"), "nothing");
    try (EtcdClient client =
        new EtcdClient(
            new PemFiles(pki.caCert.toString(), pki.cert("server").toString(), key.toString()))) {
      E2dException refusal =
          assertThrows(E2dException.class, () -> client.cluster().status(etcd.clientUrl, TIME));
      assertEquals(ErrorCode.BAD_CONFIGURATION, refusal.code());
      assertEquals(
          "file " + key + " contains no private key; use a PEM file that does",
          refusal.getMessage());
    }
  }

  private EtcdClient client(TestPki from, String name) {
    return new EtcdClient(
        new PemFiles(
            from.caCert.toString(), from.cert(name).toString(), from.key(name).toString()));
  }

  private E2dException assertUnreachable(EtcdClient client) {
    E2dException refusal =
        assertThrows(E2dException.class, () -> client.cluster().status(etcd.clientUrl, TIME));
    assertEquals(ErrorCode.UNREACHABLE, refusal.code(), refusal.getMessage());
    return refusal;
  }

  @Test
  void onlyARoleForAllKeysReadsThemOnceAuthenticationIsEnabled() throws Exception {
    Map<String, String> grants =
        Map.of("all", "read,,--prefix", "some", "read,/a,--from-key", "writer", "write,,--prefix");
    asServer("user,add,root:secret", "user,add,server,--no-password", "role,add,root");
    asServer("user,grant-role,server,root", "user,grant-role,root,root");
    for (String name : grants.keySet()) {
      asServer("user,add," + name + ",--no-password", "role,add," + name);
      asServer("role,grant-permission," + name + "," + grants.get(name));
      asServer("user,grant-role," + name + "," + name);
    }
    try (EtcdClient client = client(pki, "server")) {
      assertTrue(readsAllKeys(client.users(), "unknown"));
      assertFalse(readsAllKeys(client.users("client-cert-allowed-hostname=other"), "all"));
      asServer("auth,enable");

      for (String name : List.of("root", "all", "some", "writer", "unknown")) {
        assertEquals(
            List.of("root", "all").contains(name), readsAllKeys(client.users(), name), name);
      }
    }
  }

  private void asServer(String... calls) {
    String files =
        ",--cacert=%s,--cert=%s,--key=%s"
            .formatted(pki.caCert, pki.cert("server"), pki.key("server"));
    Stream.of(calls).forEach(call -> etcd.etcdctl((call + files).split(",", -1)));
  }

  private boolean readsAllKeys(EtcdUsers users, String name) throws Exception {
    pki.issueForClient(name);
    X509Certificate client = PemFile.read(pki.cert(name)).chain().get(0);
    return users.readsAllKeys(etcd.clientUrl, client, Duration.ofMinutes(2));
  }
}
