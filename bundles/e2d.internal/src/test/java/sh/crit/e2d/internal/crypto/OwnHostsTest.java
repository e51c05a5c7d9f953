package sh.crit.e2d.internal.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnHostsTest {
  /** Container engines use parts of IDs as host names, and some consist of digits only. */
  @ParameterizedTest
  @CsvSource({
    "etcd-1.example.org, true",
    "0a1b2c3d4e5f, true",
    "482019375561, false",
    "a..b, false",
    "node_1, false",
  })
  void onlyWhatACertificateCanCarryIsAName(String name, boolean carried) {
    assertEquals(carried, OwnHosts.isName(name));
  }

  @Test
  void machineCanReachItself() {
    assertTrue(OwnHosts.find().containsAll(OwnHosts.LOOPBACK));
  }
}
