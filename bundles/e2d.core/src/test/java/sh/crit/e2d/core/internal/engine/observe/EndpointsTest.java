package sh.crit.e2d.core.internal.engine.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;

class EndpointsTest {
  private static final Optional<DataDescriptor> DATA = Optional.of(Observations.intact(false));
  private static final String NOW = "http://10.0.0.7:2379";

  /** As after a new lease of DHCP. */
  @Test
  void theOwnEtcdIsReachedAtItsNewAddressBeforeTheClusterListsIt() {
    ClusterReading read = cluster(voter(1), voter(2));

    ClusterReading now = Endpoints.withOwn(read, true, DATA, NOW);

    assertEquals(List.of(NOW, "http://10.0.0.1:2379"), now.members().get(0).clientUrls());
    assertEquals(voter(2), now.members().get(1));
  }

  @Test
  void whatTheClusterListsStaysWhereItIsTrueOrUnknown() {
    ClusterReading read = cluster(voter(1), voter(2));

    assertSame(read, Endpoints.withOwn(read, true, DATA, "https://10.0.0.1:2379"));
    assertSame(read, Endpoints.withOwn(read, false, DATA, NOW));
    assertSame(read, Endpoints.withOwn(read, true, Optional.empty(), NOW));
  }
}
