package sh.crit.e2d.core.internal.companion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

class AccessMistakesTest {
  private static final String URL = "https://127.0.0.1:2379";

  @ParameterizedTest
  @CsvSource({
    "javax.net.ssl.SSLHandshakeException: Received fatal alert: unknown_ca, companion.cert and",
    "javax.net.ssl.SSLHandshakeException: Received fatal alert: certificate_required, companion.cert and",
    "PKIX path building failed: unable to find valid certification path, companion.caCert",
    "No subject alternative names matching IP address 127.0.0.1 found, companion.endpoints"
  })
  void aFailedHandshakeNamesTheKey(String java, String key) {
    String cause = AccessMistakes.of(failure(java)).orElseThrow();
    assertTrue(cause.startsWith(URL + ": etcd") && cause.contains(key), cause);
  }

  @Test
  void anUnreachableMemberIsNoMistake() {
    assertEquals(Optional.empty(), AccessMistakes.of(failure("no answer in time")));
  }

  private static E2dException failure(String text) {
    return new E2dException(ErrorCode.UNREACHABLE, "etcd.status", URL, URL + ": " + text);
  }
}
