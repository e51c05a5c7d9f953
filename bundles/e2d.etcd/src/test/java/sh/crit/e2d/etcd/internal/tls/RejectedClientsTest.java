package sh.crit.e2d.etcd.internal.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RejectedClientsTest {
  private static final String NONE = "tls: client didn't provide a certificate";
  private static final String EXPIRED =
      "tls: failed to verify certificate: x509: certificate has expired or is not yet valid:"
          + " current time 2026-03-02T10:00:00+01:00 is after 2026-03-01T08:00:00Z";

  private long seconds;
  private final RejectedClients rejected =
      new RejectedClients(() -> TimeUnit.SECONDS.toNanos(seconds));

  private void reject(String address, String error) {
    rejected.logged(
        "rejected connection on client endpoint", Map.of("remote-addr", address, "error", error));
  }

  private void assertProblems(String... expected) {
    assertEquals(
        List.of(expected),
        rejected.warnings().stream().map(line -> line.substring(0, line.indexOf(';'))).toList());
  }

  @Test
  void tellsAddressReasonAndRemedy() {
    reject("[fe80::1%eth0]:40000", EXPIRED);
    assertProblems(
        "etcd rejected a client at fe80::1 (valid until 2026-03-01T08:00:00Z), last 0 s ago:"
            + " the certificate has expired");
    assertTrue(rejected.warnings().get(0).contains("; renew it with e2d certs renew"));
  }

  @Test
  void eachAddressEndsFiveMinutesAfterItsLastRejection() {
    reject("10.0.0.1:1", NONE);
    reject("10.0.0.2:1", NONE);
    seconds = 100;
    reject("10.0.0.1:2", NONE);
    seconds = 299;
    assertProblems(
        "etcd rejected clients at 10.0.0.1, 10.0.0.2, last 199 s ago: no certificate was presented");
    seconds = 300;
    assertProblems(
        "etcd rejected a client at 10.0.0.1, last 200 s ago: no certificate was presented");
    seconds = 400;
    assertProblems();
  }

  @Test
  void aFloodIsOneLineAndHidesNoOtherReason() {
    reject("10.0.0.1:1", EXPIRED);
    String before = rejected.warnings().get(0);
    for (int i = 0; i < 10_000; i++) {
      reject("[::" + i + "]:1", NONE);
    }
    assertProblems(
        before.substring(0, before.indexOf(';')),
        "etcd rejected clients at ::9995, ::9996, ::9997, ::9998, ::9999 and more, last 0 s ago:"
            + " no certificate was presented");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "EOF",
        "read tcp 10.0.0.2:2379->10.0.0.1:1: read: connection reset by peer",
        "tls: first record does not look like a TLS handshake",
        "remote error: tls: bad certificate",
        "x509: malformed certificate",
        "tls: client requested unsupported application protocols ([" + EXPIRED + "])"
      })
  void otherFailuresAreNotAboutTheCertificateOfTheClient(String error) {
    reject("10.0.0.1:1", error);
    assertProblems();
  }

  @Test
  void repeatsNoWordsOfAClient() {
    reject("<b>:1", NONE);
    reject("10.0.0.1:1", "tls: failed to parse client certificate: \033[2J<b>%s\n" + EXPIRED);
    assertProblems("etcd rejected a client at 10.0.0.1, last 0 s ago: the certificate is unusable");
  }

  @Test
  void aMemberIsNotCalledAClient() {
    Map<String, String> fields = Map.of("remote-addr", "10.0.0.1:1", "error", NONE);
    rejected.logged("rejected connection on peer endpoint", fields);
    assertProblems();
    rejected.logged("rejected connection", fields);
    assertProblems(
        "etcd rejected a client or member at 10.0.0.1, last 0 s ago: no certificate was presented");
  }
}
