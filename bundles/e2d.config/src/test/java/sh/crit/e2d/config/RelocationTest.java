package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.internal.model.Exporter;
import sh.crit.e2d.internal.node.EffectiveConfiguration;

/** A configuration is exported, and read again at another place. */
class RelocationTest {
  private static final String HEADER =
      "apiVersion: e2d.crit.sh/v1beta1\nsnapshot: {file: s3://old/etcd}\n";
  private static final String STORE = "file:///new/store/etcd.snapshot";
  private static final String PEERS = "10.1.0.1,10.1.0.2,10.1.0.3";

  @TempDir Path dir;

  @BeforeEach
  void files() throws IOException {
    Files.createDirectory(dir.resolve("pki"));
    for (String name : Exporter.FILES.values()) {
      Files.writeString(dir.resolve("own-" + name), name);
      Files.writeString(dir.resolve("pki").resolve(name), name);
    }
  }

  private EffectiveConfiguration.Export export(String yaml, Map<String, String> environment)
      throws Exception {
    Path file = Files.writeString(dir.resolve("e2d.yaml"), HEADER + yaml);
    LoadResult read = Loading.loader().load(new ConfigurationSource.File(file), environment);
    Configuration inForce = read.configuration();
    return Exporter.export((LoadResult.Loaded) read, inForce);
  }

  private Relocation.Moved move(String yaml, String host, String peers) throws Exception {
    return Relocation.of(export(yaml, Map.of()).document()).to(place(host, peers));
  }

  private Relocation.Place place(String host, String peers) {
    return new Relocation.Place(
        Optional.ofNullable(host),
        Optional.ofNullable(peers),
        dir.resolve("data"),
        dir.resolve("pki"),
        STORE);
  }

  @Test
  void settingsOfThePreviousStoreCauseNoWarningAndAreNotLost() throws Exception {
    Map<String, String> s3 =
        Map.of(
            "E2D_SNAPSHOT_S3_ENDPOINT", "https://minio.example:9000",
            "E2D_SNAPSHOT_S3_REGION", "eu-west-1",
            "E2D_SNAPSHOT_S3_PATH_STYLE", "true");
    Relocation previous = Relocation.of(export("", s3).document());

    Relocation.Moved moved = previous.to(place(null, null));
    assertEquals(List.of(), Loading.lines(Loading.loaded(moved.document(), Map.of()).warnings()));
    assertTrue(
        moved.document().contains("\n#   snapshot.s3.endpoint: https://minio.example:9000\n"));
    assertTrue(moved.notes().toString().contains("snapshot.s3"), moved.notes().toString());

    Relocation.Moved kept =
        previous.to(
            new Relocation.Place(
                Optional.empty(), Optional.empty(), dir.resolve("data"), dir, previous.store()));
    assertTrue(kept.document().contains("\n    endpoint: https://minio.example:9000\n"));
    assertEquals(List.of(), kept.notes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"12345", "true", "007", " a: #'b\" ", "null"})
  void keepsWhatTheEnvironmentSet(String password) throws Exception {
    String document =
        export(
                "name: n1\n",
                Map.of(
                    "E2D_ETCD_USER",
                    "root",
                    "E2D_ETCD_PASSWORD",
                    password,
                    "E2D_CLUSTER_TOKEN",
                    "42",
                    "E2D_ETCD_FLAGS",
                    "snapshot-count=5000"))
            .document();

    Configuration moved =
        Relocation.check(Relocation.of(document).to(place(null, null)).document());

    assertEquals(password, moved.get(Keys.ETCD_PASSWORD));
    assertEquals("42", moved.get(Keys.CLUSTER_TOKEN));
    assertEquals("5000", moved.get(Keys.ETCD_FLAGS).get("snapshot-count"));
    assertEquals("", moved.get(Keys.NAME));
    assertEquals(Optional.of(STORE), moved.get(Keys.SNAPSHOT_FILE));
  }

  @Test
  void exportsTheCaAndNoIssuedCertificates() throws Exception {
    EffectiveConfiguration.Export export =
        export("tls: {caCert: own-ca.crt, caKey: own-ca.key}", Map.of());

    assertEquals(
        Map.of("ca.crt", dir.resolve("own-ca.crt"), "ca.key", dir.resolve("own-ca.key")),
        export.files());
    assertTrue(export.document().contains("caKey: pki/ca.key"), export.document());
  }

  @Test
  void theSecondStoreIsExportedButNotUsedAfterARestore() throws Exception {
    String document = export("", Map.of("E2D_SNAPSHOT_SECONDARY", "s3://far/etcd")).document();
    assertTrue(document.contains("secondary: s3://far/etcd"), document);

    Relocation.Moved moved = Relocation.of(document).to(place(null, null));

    assertEquals(Optional.empty(), Relocation.check(moved.document()).get(Keys.SNAPSHOT_SECONDARY));
    assertTrue(moved.notes().toString().contains("s3://far/etcd"), moved.notes().toString());
  }

  @Test
  void aStandbyBecomesAClusterOfItsOwn() throws Exception {
    Configuration moved = Relocation.check(move("follow: s3://east/etcd", null, null).document());

    assertEquals(Optional.empty(), moved.get(Keys.FOLLOW));
  }

  @Test
  void clusterWithoutTlsStaysSo() throws Exception {
    Files.createDirectories(dir.resolve("old/member"));

    Configuration moved =
        Relocation.check(
            move("dataDir: old\ntls: {caCert: own-ca.crt, caKey: own-ca.key}", null, null)
                .document());

    assertFalse(moved.network().client().tls());
  }

  @Test
  void replacesAddressesAndKeepsPortsAndLoopback() throws Exception {
    String yaml =
        """
        host: 10.0.0.1
        cluster: {size: 3}
        listen: {client: 10.0.0.1:12379, peer: ":12380", gossip: 10.0.0.1, web: 127.0.0.1:9000}
        discovery: {type: aws/tags, matches: {Name: old}, initialPeers: [10.0.0.2]}
        bundle: {url: s3://second/bundles, passphraseFile: own-ca.key}
        """;

    Configuration moved = Relocation.check(move(yaml, "10.1.0.2", PEERS).document());

    assertEquals("http://10.1.0.2:12379", moved.network().client().listenUrl());
    assertEquals("http://0.0.0.0:12380", moved.network().peer().listenUrl());
    assertEquals("10.1.0.2:7980", moved.network().gossip().advertised().toString());
    assertEquals(
        "127.0.0.1:9000", moved.get(Keys.LISTEN_WEB).configured().orElseThrow().toString());
    assertEquals("static", moved.get(Keys.DISCOVERY_TYPE));
    assertEquals(
        "[10.1.0.1:7980, 10.1.0.2:7980, 10.1.0.3:7980]", moved.get(Keys.INITIAL_PEERS).toString());
    assertEquals(Optional.empty(), moved.get(Keys.BUNDLE_URL));
  }

  @Test
  void asksForWhatItCannotKnow() {
    String three = "cluster: {size: 3}\ndiscovery: {initialPeers: [10.0.0.2]}";
    assertTrue(
        assertThrows(E2dException.class, () -> move(three, "10.1.0.1", null))
            .getMessage()
            .endsWith("--peers"));
    assertTrue(
        assertThrows(E2dException.class, () -> move("listen: {client: 10.0.0.1}", null, null))
            .getMessage()
            .endsWith("--host"));
  }

  @Test
  void ownCertificatesAreIssuedAgainWhereTheKeyOfTheCaIsThere() throws Exception {
    String pairs =
        "caCert: own-ca.crt, serverCert: own-server.crt, serverKey: own-server.key, peerCert: own-peer.crt, peerKey: own-peer.key";

    Relocation.Moved with =
        move("tls: {caKey: own-ca.key, certLife: 0, " + pairs + "}", null, null);
    Relocation.Moved without = move("tls: {" + pairs + "}", null, null);

    assertEquals(Set.of("ca.crt", "ca.key"), with.files());
    assertTrue(Relocation.check(with.document()).certificates().issued());
    assertEquals(5, without.files().size());
    assertTrue(without.notes().get(0).contains("replace them"), without.notes().toString());
  }

  @Test
  void missingPassphraseFileDoesNotPreventAStart() {
    LoadResult read =
        Loading.load(HEADER + "bundle: {url: s3://b/c, passphraseFile: /no/such}", Map.of());

    assertEquals(List.of(), read.problems());
    assertTrue(read.warnings().toString().contains("/no/such does not exist"));
    assertTrue(
        Loading.problems(HEADER + "bundle: {url: s3://b/c}", Map.of())
            .get(0)
            .contains("without bundle.passphraseFile"));
  }
}
