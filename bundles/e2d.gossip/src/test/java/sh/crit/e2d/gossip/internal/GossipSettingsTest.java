package sh.crit.e2d.gossip.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.model.HostPort;

class GossipSettingsTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, true", "127.3.0.2, true", "localhost, true", "::1, true",
    "0.0.0.0, false", "::, false", "10.127.0.1, false", "127.example.org, false"
  })
  void theListenerDecidesWhetherOtherMachinesCanReachIt(String bind, boolean onLoopback) {
    GossipSettings settings =
        new GossipSettings(
            new HostPort(bind, 7980),
            new HostPort("127.0.0.1", 7980),
            Optional.empty(),
            Optional.empty(),
            false);

    assertEquals(onLoopback, settings.isOnLoopback());
  }
}
