package sh.crit.e2d.core.internal.engine.observe;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.BenchEtcds;
import sh.crit.e2d.internal.cluster.Member;

/** Members that could not connect to a new one would never bring it up to date. */
class TlsMembersTest {
  private static final List<Member> MEMBERS = List.of(voter(1), voter(2));

  private final BenchEtcds etcds = new BenchEtcds();

  @BeforeEach
  void answer() {
    etcds.answering = Set.of(1L, 2L);
  }

  @Test
  void clusterWithoutTlsRefusesNodeWithTls() {
    E2dException e =
        assertThrows(
            E2dException.class, () -> TlsMembers.require(etcds, "https://10.0.0.3:2380", MEMBERS));

    assertTrue(
        e.getMessage().contains("do not: n1, n2; set tls.allowPlaintext here"), e.getMessage());
    assertDoesNotThrow(() -> TlsMembers.require(etcds, "http://10.0.0.3:2380", MEMBERS));
  }

  @Test
  void clusterWithCertificatesAcceptsNodeWithTls() {
    etcds.secured = Set.of(1L, 2L);

    assertDoesNotThrow(() -> TlsMembers.require(etcds, "https://10.0.0.3:2380", MEMBERS));
  }
}
