package sh.crit.e2d.core.internal.engine.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.PeerSearch;

class SeedingDiscoveryTest {
  private final List<List<HostPort>> seeded = new ArrayList<>();
  private String host;
  private boolean zoneDown;
  private final SeedingDiscovery discovery = new SeedingDiscovery(this::search, seeded::add);

  private List<HostPort> search() throws E2dException {
    PeerSearch search =
        new PeerSearch(new Query(Map.of(), 7980, Duration.ofMinutes(1)), "test", "A cloud");
    if (host != null) {
      search.add(host);
    }
    if (zoneDown) {
      search.mayLack(search.failure(ErrorCode.UNREACHABLE, "cannot list a zone"));
    }
    return search.complete().peers();
  }

  private static List<HostPort> at(String... hosts) {
    return Stream.of(hosts).map(each -> new HostPort(each, 7980)).toList();
  }

  @Test
  void thePeersOfAPartialAnswerAreContactedAndTheQuestionFails() throws Exception {
    host = "10.0.0.1";
    assertEquals(at("10.0.0.1"), discovery.ask());

    zoneDown = true;
    for (String found : new String[] {"10.0.0.2", null, "10.0.0.3"}) {
      host = found;
      assertEquals(
          "A cloud cannot list a zone",
          assertThrows(E2dException.class, discovery::ask).getMessage());
    }

    assertEquals(List.of(at("10.0.0.1", "10.0.0.2"), at("10.0.0.1", "10.0.0.3")), seeded);
  }

  @Test
  void membersMeetWithoutAnyAnswerOfDiscovery() {
    List<HostPort> contacted = new ArrayList<>();
    SeedingDiscovery down =
        new SeedingDiscovery(
            () -> {
              throw new E2dException(ErrorCode.UNREACHABLE, "discover", "dns", "no answer");
            },
            contacted::addAll);
    down.members(
        List.of(new Member(2, "n2", List.of("https://10.0.0.2:2380"), List.of(), false)), 7980);
    assertThrows(E2dException.class, down::ask);
    assertEquals(List.of(new HostPort("10.0.0.2", 7980)), contacted);
  }
}
