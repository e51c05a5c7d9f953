package sh.crit.e2d.core.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/** After a move to another network, or new leases of DHCP for all nodes. */
class NobodySeenTest {
  private long nanos = 7;

  @ParameterizedTest
  @CsvSource({"static,as discovery.initialPeers", "file,into the file that discovery reads"})
  void reportsAddressesWhereNobodyAnswers(String type, String place) throws Exception {
    HostPort own = new HostPort("10.0.0.9", 7980);
    HostPort other = new HostPort("10.0.0.2", 7980);
    List<PeerSighting> reachable = new ArrayList<>();
    ProviderDiscovery providers =
        new ProviderDiscovery(() -> nanos, () -> 1, () -> {}, () -> List.of(own), () -> reachable);
    providers.select(type, Map.of(), 7980);
    providers.add(type, query -> DiscoveryProvider.Answer.of(List.of(own, other)));
    providers.ask();
    assertEquals(List.of(), providers.warnings(), "they may be starting");

    nanos += TimeUnit.SECONDS.toNanos(31);
    assertEquals(
        List.of(
            "discovery: no node answers at 10.0.0.2:7980; if the nodes have other addresses now,"
                + " write those "
                + place),
        providers.warnings());

    reachable.add(new PeerSighting(null, nanos));
    assertEquals(List.of(), providers.warnings());
  }
}
