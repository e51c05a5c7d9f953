package sh.crit.e2d.crypto.internal.pki;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.CertificateIssuer.Signed;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.crypto.ClientCertificateView;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.etcd.data.Bytes;

/** What the nodes of a cluster remember together. */
class ClientRegisterTest implements ClientRegister.SharedList {
  @TempDir Path directory;
  private final List<String> notes = new ArrayList<>();
  private final List<CertificateView> kept = new ArrayList<>();
  private Optional<EtcdKeys.Entry> inEtcd = Optional.empty();
  private boolean standby;
  private NodePki pki;

  @BeforeEach
  void makeCa() throws Exception {
    pki = new NodePki(directory, Instant.parse("2026-01-01T00:00:00Z"));
    Files.move(pki.ca.resolve("client.crt"), directory.resolve("client.crt"));
  }

  @Override
  public Optional<EtcdKeys.Entry> read() {
    return inEtcd;
  }

  @Override
  public boolean write(String json, long revision) throws E2dException {
    if (standby) {
      throw ClientRegister.refusal(ErrorCode.REFUSED_FOR_NOW, "a standby");
    }
    inEtcd = Optional.of(new EtcdKeys.Entry(Bytes.of("key"), Bytes.of(json), 0, revision + 1));
    return true;
  }

  /** Starts a node again, with its file. */
  private ClientRegister node(String name) throws E2dException {
    ClientRegister node =
        new ClientRegister(
            directory.resolve(name),
            pki.ca.resolve("ca.crt"),
            Optional.of(pki.ca.resolve("ca.key")),
            () -> kept,
            this,
            pki);
    node.list(notes::add);
    return node;
  }

  private Signed tell(Signed signed) throws E2dException {
    node("n1").remember(signed.text().getBytes(UTF_8), notes::add);
    return signed;
  }

  private Signed renewed(Signed old) throws E2dException {
    return new FileIssuer(pki).renew(pki.terms(100), old.text().getBytes(UTF_8));
  }

  private List<String> names(String node) throws E2dException {
    return node(node).remembered().stream().map(ClientCertificateView::name).toList();
  }

  private void assertWarns(String words) throws E2dException {
    List<String> warnings = node("n2").warnings();
    assertTrue(warnings.size() == 1 && warnings.get(0).contains(words), warnings.toString());
  }

  @Test
  void warnsThirtyDaysAheadUntilARenewalOrForAMonthAfterTheEnd() throws Exception {
    Signed shop = tell(pki.client("shop", 151));
    pki.pass(Duration.ofDays(120));
    assertEquals(List.of(), node("n2").warnings());
    pki.pass(Duration.ofDays(1));
    assertWarns("shop expires on 2026-06-01");

    tell(renewed(shop));
    assertEquals(List.of(), node("n2").warnings());
    pki.pass(Duration.ofDays(100));
    assertWarns("shop expired");
    pki.pass(Duration.ofDays(30));
    assertEquals(List.of(), names("n2"));
    assertEquals(2, inEtcd.orElseThrow().modified());
  }

  @Test
  void aShortLifeWarnsOnlyInItsLastThird() throws Exception {
    tell(pki.client("shop", 3));
    pki.pass(Duration.ofHours(47));
    assertEquals(List.of(), node("n2").warnings());
    pki.pass(Duration.ofHours(1));
    assertWarns("shop expires on 2026-01-04");
  }

  @Test
  void aNamesakeHidesNoWarning() throws Exception {
    Signed first = tell(pki.client("shop", 5));
    pki.pass(Duration.ofDays(4));
    tell(pki.client("shop", 100));
    assertWarns("shop expires");
    assertEquals(
        ErrorCode.BAD_USAGE,
        assertThrows(E2dException.class, () -> node("n1").forget("shop", notes::add)).code());

    node("n1").forget(ClientRecord.idOf(first.certificate()), notes::add);
    assertEquals(List.of(), node("n2").warnings());
  }

  @Test
  void neitherARestoreNorADamagedKeyChangesWhatIsKnown() throws Exception {
    tell(pki.client("retired", 100));
    Optional<EtcdKeys.Entry> backup = inEtcd;
    tell(pki.client("later", 100));
    node("n1").forget("retired", notes::add);

    inEtcd = backup;
    node("n1");
    assertEquals(List.of("later"), names("new"));
    for (String damage : List.of("", "{", "[null]", "[{}]")) {
      write(damage, 0);
      node("n1");
      assertEquals(List.of("later"), names("new" + damage.length()));
    }
  }

  @Test
  void aStandbyKeepsWhatItIsToldUntilItTakesOver() throws Exception {
    standby = true;
    tell(pki.client("shop", 100));
    assertTrue(notes.get(0).endsWith("a standby"));
    assertFalse(node("n1").remembered().get(0).stored());

    standby = false;
    assertTrue(node("n1").remembered().get(0).stored());
    assertEquals(List.of("shop"), names("n2"));
  }

  @Test
  void findsTheClientOfCertsInitAndLeavesANewClusterEmpty() throws Exception {
    Path first = Files.move(directory.resolve("client.crt"), pki.ca.resolve("client.crt"));
    assertEquals(List.of("e2d-client"), names("n1"));
    assertEquals(Optional.empty(), inEtcd);
    pki.pass(Duration.ofDays(340));
    assertWarns("e2d-client expires");
    assertTrue(inEtcd.isPresent());

    new FileIssuer(pki).renew(pki.terms(100), List.of(first));
    assertEquals(List.of(), node("n2").warnings());
    node("n1").forget("e2d-client", notes::add);
    assertEquals(List.of(), names("new"));
  }

  @Test
  void stopsWarningOfOneThatANodeRenews() throws Exception {
    Path file = tell(pki.client("api", 5)).files().get(0);
    kept.add(new CertificateView("client api", file.toString(), "", "", "", "", true));
    assertEquals(1, node("n1").list(notes::add).size());
    kept.clear();
    assertEquals(List.of(), node("n2").warnings());
  }

  @Test
  void tellsWhoStillDependsOnAReplacedCa() throws Exception {
    Signed shop = tell(pki.client("shop", 100));
    Path next = directory.resolve("next");
    pki.pass(Duration.ofDays(1));
    pki.ca(next);
    for (String name : List.of("ca.crt", "ca.key")) {
      Files.writeString(
          pki.ca.resolve(name),
          Files.readString(next.resolve(name)) + Files.readString(pki.ca.resolve(name)));
    }
    assertWarns("no longer signs");
    Signed fresh = renewed(shop);

    NodePki.copy(next.resolve("ca.crt"), pki.ca.resolve("ca.crt"));
    assertWarns("does not trust");
    assertThrows(E2dException.class, () -> tell(shop));
    tell(fresh);
    assertEquals(List.of(), node("n2").warnings());
  }
}
