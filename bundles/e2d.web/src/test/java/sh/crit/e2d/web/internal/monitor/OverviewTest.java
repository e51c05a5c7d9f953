package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.internal.cluster.MachineInfo;

class OverviewTest {
  @Test
  void advisesNoUpgradeOfTheEtcdThatComesWithE2d() {
    assertEquals("", Overview.Details.dueUpgrade(List.of("3.5.30", "3.5.30", "3.5.30")));
  }

  @ParameterizedTest
  @CsvSource({
    "3.4.23, upgrade to 3.5.32",
    "3.5.16, known to damage data",
    "3.5.30 3.5.31, different versions"
  })
  void advisesAnUpgradeOfOldHarmfulOrMixedVersions(String versions, String words) {
    String advice = Overview.Details.dueUpgrade(List.of(versions.split(" ")));

    assertTrue(advice.contains(words), advice);
  }

  @Test
  void aSpareHasItsZoneToo() {
    SampleCluster cluster = new SampleCluster();
    cluster.machine(4, true, "b", MachineInfo.Tenure.STAYING);
    assertEquals(
        Map.of("http://127.0.0.1:2379", "<b>a", "http://127.0.0.4:2379", "b"),
        Overview.Details.zones(cluster.state().status(), List.of(cluster.peers.get(4).info())));
  }
}
