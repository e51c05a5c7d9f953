package sh.crit.e2d.internal.etcd.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LineageTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          3.5.30 3.6.2 3.5.30 | the members run different versions; upgrade all to 3.6.2
          3.4.23 3.4.23       | upgrade to 3.5.32 or a later 3.5
          3.5.16              | 3.5.16 is known to damage data
          3.5.30              | upgrade to 3.5.32 or a later 3.5; 3.6 can follow then
          3.5.32              | the cluster is ready for 3.6
          3.6.11              | the cluster is ready for 3.7
          3.7.4               | none
          unknown             | none
          """)
  void theNextUpgrade(String members, String begin) {
    String due = Lineage.due(List.of(members.split(" "))).orElse("none");

    assertTrue(due.startsWith(begin), due);
  }

  @ParameterizedTest
  @CsvSource({
    "3.4.23, 3.4.23 3.4.23 3.4.23",
    "3.5.16, 3.4.23 3.4.23 3.4.23",
    "3.5.16, 3.5.16 3.5.16 3.4.23",
    "3.4.23, 3.5.16 3.4.23 3.4.23",
    "3.5.30, 3.5.16 3.5.16 3.5.30",
    "3.5.16, 3.5.30",
    "3.6.0-rc.1, 3.5.32 3.5.33 3.5.33",
    "3.7.1, 3.6.11",
  })
  void mayFollow(String next, String members) {
    assertEquals("", objection(next, members));
  }

  @ParameterizedTest
  @CsvSource({
    "3.6.1, 3.4.23 3.5.30 3.5.30, upgrade all members to 3.5 first",
    "3.4.23, 3.5.16 3.5.16 3.5.16, restore a backup from before the upgrade",
    "3.5.33, 3.6.4 3.6.4 3.7.1, 'no etcd 3.5 can join it any more; to go back, use e2d upgrade'",
    "3.5.33, 3.7.1, by only one minor version at a time",
    "3.6.1, 3.5.33 3.5.19 3.5.33, a member runs 3.5.19",
    "3.6.0, 3.5.25, upgrade all members to 3.5.26 or a later 3.5 first",
    "3.7.0, 3.6.4, upgrade all members to 3.6.11 or a later 3.6 first",
    "4.0.0, 3.6.1, one minor version at a time",
    "latest, 3.6.1, cannot be compared",
  })
  void mustNotFollow(String next, String members, String why) {
    String objection = objection(next, members);
    assertTrue(objection.contains(why), objection);
  }

  private static String objection(String next, String members) {
    return Lineage.objection(next, List.of(members.split(" ", -1))).orElse("");
  }

  @ParameterizedTest
  @CsvSource({
    "3.6.17, 3.7.4 3.7.4, true",
    "3.5.33, 3.6.0, true",
    "3.6.17, 3.7.4 3.6.17, false",
    "3.5.33, 3.7.4, false",
    "3.4.23, 3.5.33, false",
    "3.7.4, 3.6.17, false",
  })
  void goesBackByOneMinorVersion(String next, String members, boolean down) {
    assertEquals(down, Lineage.isDowngrade(next, List.of(members.split(" ", -1))));
  }

  @ParameterizedTest
  @CsvSource({
    "3.4.45, true",
    "3.5.30, true",
    "3.5.31, false",
    "3.6.11, true",
    "3.6.12, false",
    "3.7.0, false"
  })
  void knowsWhichVersionsForgetLearners(String version, boolean forgets) {
    assertEquals(forgets, Lineage.forgetsLearners(version));
  }

  @ParameterizedTest
  @CsvSource({
    "3.5.5, it crashes",
    "3.5.6, while it catches up",
    "3.6.4, use 3.6.11 or later",
    "3.5.23,",
    "3.6.5,",
    "3.4.1,",
    "3.7.0,",
  })
  void doubtsVersionsThatDamageData(String version, String why) {
    String doubt = Lineage.knownProblem(version).orElse("");
    assertTrue(why == null ? doubt.isEmpty() : doubt.contains(why), doubt);
  }

  @Test
  void advisesTheVersionThatEtcdsGuideNames() {
    assertTrue(Lineage.advice("3.5.31", "3.6.1").orElse("").contains("3.5.32 or later"));
    assertEquals(Optional.empty(), Lineage.advice("3.5.32", "3.6.1"));
    assertEquals(Optional.empty(), Lineage.advice("3.5.30", "3.5.33"));
  }
}
