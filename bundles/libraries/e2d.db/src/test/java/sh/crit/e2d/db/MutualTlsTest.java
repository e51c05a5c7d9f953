package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.E2dbConfig.Tls;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.TestPki;

/** Connections with TLS, with certificates on both sides. */
@Tag("long")
class MutualTlsTest {
  record Row(@Id int id, String text) {}

  @Test
  void bothSidesPresentCertificates(@TempDir Path dir) throws Exception {
    TestPki pki = new TestPki(dir.resolve("pki"));
    pki.issue("server", TestPki.Form.PKCS8_EC);
    pki.issue("program", TestPki.Form.PKCS1_RSA);
    try (RealEtcd etcd = new RealEtcd("a", dir, "https")) {
      etcd.with("--cert-file=" + pki.cert("server"))
          .with("--key-file=" + pki.key("server"))
          .with("--trusted-ca-file=" + pki.caCert)
          .with("--client-cert-auth");
      etcd.found().awaitServing();
      E2dbConfig config = E2dbConfig.of(etcd.clientUrl);
      Tls ours =
          new Tls(pki.caCert, Optional.of(pki.cert("program")), Optional.of(pki.key("program")));
      try (E2db db = E2db.connect(config.withTls(ours))) {
        db.table(Row.class).insert(new Row(1, "safe"));
        assertEquals("safe", db.table(Row.class).get(1).orElseThrow().text());
      }
      Tls without = new Tls(pki.caCert, Optional.empty(), Optional.empty());
      E2dbConfig impatient = config.withTls(without).withTimeout(Duration.ofSeconds(2));
      try (E2db db = E2db.connect(impatient)) {
        E2dbException refusal = assertThrows(E2dbException.class, db::tables);
        assertEquals(Reason.UNAVAILABLE, refusal.reason(), refusal::toString);
      }
      E2dbException unnamed = assertThrows(E2dbException.class, () -> E2db.connect(config));
      assertTrue(unnamed.getMessage().startsWith("E2dbConfig.tls"), unnamed::getMessage);
    }
  }
}
