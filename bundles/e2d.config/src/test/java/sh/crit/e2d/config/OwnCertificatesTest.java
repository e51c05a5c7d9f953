package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;

/** When the node uses certificates without any configured files. */
class OwnCertificatesTest {
  private static final String CA = "caCert: /etc/hostname\ncaKey: /etc/hostname\n";

  @TempDir Path dataDir;

  @Test
  void caWithItsKeyIsEnough() {
    Configuration read = Loading.valid(yaml(""));
    Path pki = dataDir.resolve("e2d").resolve("pki");
    assertEquals(Optional.of(pki.resolve("server.crt")), read.certificates().serverCert());
    assertEquals(Optional.of(pki.resolve("peer.key")), read.certificates().peerKey());
    assertTrue(read.network().client().tls() && read.network().peer().tls());
    assertTrue(read.certificates().issued());
    Map<String, Object> pid = ConfigAdminProperties.of(read).get("sh.crit.e2d.certificates");
    assertEquals(90L * 24 * 3600 * 1000, pid.get("lifeMillis"));
    assertEquals(List.of("10.9.8.7"), List.of((Object[]) pid.get("hosts")));
    assertEquals(
        true, ConfigAdminProperties.of(read).get("sh.crit.e2d.etcd").get("certificatesIssued"));
  }

  @Test
  void issuesNoneIfThatIsSwitchedOff() {
    Configuration read = Loading.valid(yaml("certLife: 0\n"));
    assertFalse(read.certificates().issued());
    assertFalse(read.network().client().tls() || read.network().peer().tls());
  }

  @Test
  void issuesAMissingFileInItsPlace() {
    Path cert = dataDir.resolve("s.crt");
    String pair = "serverCert: %s%nserverKey: %s%n".formatted(cert, dataDir.resolve("s.key"));
    assertEquals(Optional.of(cert), Loading.valid(yaml(pair)).certificates().serverCert());
    assertEquals(2, Loading.problems(yaml(pair + "certLife: 0\n"), Map.of()).size());
    assertEquals(
        2, Loading.problems(yaml(pair.replace(dataDir + "/", "/nowhere/")), Map.of()).size());
  }

  /** The members know each other by http URLs, and would not find this one under https. */
  @Test
  void existingDataWithoutTlsStaysWithout() throws Exception {
    Files.createDirectories(dataDir.resolve("member"));
    LoadResult.Loaded plain = Loading.loaded(yaml(""), Map.of());
    assertFalse(plain.configuration().network().peer().tls());
    assertEquals(2, plain.warnings().size());
    assertTrue(
        Loading.lines(plain.warnings()).get(0).contains("whose data was created without TLS"),
        plain.warnings().toString());
    Path pki = Files.createDirectories(dataDir.resolve("e2d").resolve("pki"));
    Files.createFile(pki.resolve("server.crt"));
    Files.createFile(pki.resolve("peer.crt"));
    assertTrue(Loading.valid(yaml("")).network().peer().tls());
  }

  @Test
  void aPairThatWasMovedAwayIsMadeAgain() throws Exception {
    Files.createDirectories(dataDir.resolve("member"));
    Path home = Files.createDirectories(dataDir.resolve("e2d"));
    String options = "--cert-file=%1$s/server.crt%n--peer-cert-file=%1$s/peer.crt%n";
    Files.writeString(home.resolve("etcd.launch"), options.formatted(home.resolve("pki")));
    Configuration read = Loading.valid(yaml(""));
    assertTrue(read.network().client().tls() && read.network().peer().tls());
  }

  /** The known addresses stay the same, and certificates are added. */
  @Test
  void clusterChangesToTlsInTwoSteps() throws Exception {
    Files.createDirectories(dataDir.resolve("member"));
    Map<String, String> first = Map.of("E2D_ALLOW_PLAINTEXT", "true");
    LoadResult.Loaded changing = Loading.loaded(yaml(""), first);
    assertEquals(List.of(), changing.warnings());
    Configuration read = changing.configuration();
    assertTrue(read.certificates().issued());
    assertFalse(read.network().client().tls() || read.network().peer().tls());
    assertEquals(true, ConfigAdminProperties.of(read).get("sh.crit.e2d.gossip").get("plaintext"));

    Path pki = Files.createDirectories(dataDir.resolve("e2d").resolve("pki"));
    Files.createFile(pki.resolve("server.crt"));
    Files.createFile(pki.resolve("peer.crt"));
    Configuration after = Loading.valid(yaml(""));
    assertTrue(after.network().client().tls() && after.network().peer().tls());
    assertEquals(false, ConfigAdminProperties.of(after).get("sh.crit.e2d.gossip").get("plaintext"));
  }

  @Test
  void plainClientsLeaveMembersAndGossipSecured() {
    Configuration read =
        Loading.loaded(yaml(""), Map.of("E2D_PLAIN_CLIENTS", "true")).configuration();
    assertFalse(read.network().client().tls());
    assertTrue(read.certificates().serverCert().isPresent());
    assertTrue(read.network().peer().tls());
    assertEquals(false, ConfigAdminProperties.of(read).get("sh.crit.e2d.gossip").get("plaintext"));
  }

  @Test
  void allowsPlaintextOnlyWithCertificates() {
    String alone = "apiVersion: e2d.crit.sh/v1beta1\ntls: {allowPlaintext: true}\n";
    assertTrue(
        Loading.problems(alone, Map.of())
            .get(0)
            .contains("tls.allowPlaintext: true is for a cluster that is being changed to TLS"),
        Loading.problems(alone, Map.of()).toString());
  }

  @Test
  void takesMoreNamesForTheServerCertificate() {
    Map<String, String> names = Map.of("E2D_SERVER_NAMES", "etcd.shop.svc, 10.96.0.7,fd00::7");
    Configuration read = Loading.loaded(yaml(""), names).configuration();
    Object given =
        ConfigAdminProperties.of(read).get("sh.crit.e2d.certificates").get("serverNames");

    assertEquals(List.of("etcd.shop.svc", "10.96.0.7", "fd00::7"), List.of((Object[]) given));
    for (String wrong : List.of("etcd:2379", "https://etcd", "a_b", "10.0.0.300")) {
      List<String> problems = Loading.problems(yaml(""), Map.of("E2D_SERVER_NAMES", wrong));
      assertTrue(problems.toString().contains("is not a host name or address"), wrong + problems);
    }
    List<String> warnings = Loading.lines(Loading.loaded(yaml("certLife: 0\n"), names).warnings());
    assertTrue(warnings.toString().contains("issues no certificates"), warnings.toString());
  }

  @Test
  void takesClientsWhoseCertificatesItKeeps() {
    Map<String, String> clients = Map.of("E2D_CLIENTS", "007=/pki/a.crt,system:api=/pki/b.pem");
    Object given =
        ConfigAdminProperties.of(Loading.loaded(yaml(""), clients).configuration())
            .get("sh.crit.e2d.certificates")
            .get("clients");

    assertEquals(List.of("007=/pki/a.crt", "system:api=/pki/b.pem"), List.of((Object[]) given));
    assertTrue(
        Loading.problems(yaml("certLife: 0\n"), clients)
            .toString()
            .contains("needs a node that issues"));
    Map.of(
            "a/b=/a.crt",
            "is not a name",
            "e2d-server=/a.crt",
            "the nodes log in",
            "a=/pki",
            "ends in .crt",
            "a=a.crt",
            "is relative",
            "a=/a.crt,b=/a.pem",
            "another certificate",
            "a=" + dataDir + "/e2d/pki/peer.crt",
            "another certificate")
        .forEach((wrong, words) -> {
          String problems = Loading.problems(yaml(""), Map.of("E2D_CLIENTS", wrong)).toString();
          assertTrue(problems.contains(words), wrong + problems);
        });
  }

  @Test
  void refusesALifeThatIsTooShort() {
    assertTrue(
        Loading.problems(yaml("certLife: 30s\n"), Map.of())
            .get(0)
            .contains("certLife: 30s is too short"),
        Loading.problems(yaml("certLife: 30s\n"), Map.of()).toString());
  }

  private String yaml(String more) {
    return "dataDir: " + dataDir + "\nhost: 10.9.8.7\n" + CA + more;
  }
}
