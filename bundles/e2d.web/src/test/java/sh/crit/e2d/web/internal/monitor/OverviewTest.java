package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
}
