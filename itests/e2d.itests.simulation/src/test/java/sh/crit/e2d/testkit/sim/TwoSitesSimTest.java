package sh.crit.e2d.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * {@code -De2d.sim.sites=N} plays N schedules instead of 100, from the seed {@code e2d.sim.seed}.
 */
@Tag("long")
@Slots(Slots.ALONE)
class TwoSitesSimTest {
  @Test
  void aStoreHasOneOwner() throws IOException {
    long first = Long.getLong("e2d.sim.seed", 1);
    int count = Integer.getInteger("e2d.sim.sites", 100);
    Map<Long, Violation> broken = new ConcurrentSkipListMap<>();
    Map<TwoSites.End, Integer> ends = new ConcurrentSkipListMap<>();
    LongStream.range(first, first + count)
        .parallel()
        .forEach(seed -> {
          try {
            ends.merge(new TwoSites(seed, Variant.REAL).run(), 1, Integer::sum);
          } catch (Violation violation) {
            broken.put(seed, violation);
          }
        });
    StringBuilder report =
        new StringBuilder(
            "%d schedules of two sites, %d violations; ends: %s%n"
                .formatted(count, broken.size(), ends));
    broken.forEach((seed, violation) ->
        report.append(seed + ": " + violation.getMessage().split("\n", 2)[0] + "\n"));
    CampaignReport.write("sites", report.toString());
    if (!broken.isEmpty()) {
      throw broken.values().iterator().next();
    }
    assertTrue(
        count < 100
            || (ends.get(TwoSites.End.ONE_CLUSTER) * 3 > count
                && ends.keySet()
                    .containsAll(EnumSet.complementOf(EnumSet.of(TwoSites.End.INTERRUPTED)))),
        report::toString);
  }

  /** The successor loses its power between its claim and its first election. */
  @Test
  void survivesARareMoment() {
    assertEquals(TwoSites.End.ONE_CLUSTER, new TwoSites(524, Variant.REAL).run());
  }

  /** One initial member has begun when its site loses its power, and the other site restores. */
  @Test
  void theOtherInitialMembersOfAReplacedClusterDoNotStartIt() {
    assertDoesNotThrow(() -> new TwoSites(130, Variant.REAL).run());
  }

  @Test
  void aLateMemberOfAReplacedClusterDoesNotStart() {
    assertDoesNotThrow(() -> new TwoSites(5240, Variant.REAL).run());
  }

  @Test
  void aSlowStartIsNotTakenForAnUnresponsiveStore() {
    assertDoesNotThrow(() -> new TwoSites(10, Variant.REAL).returnSlowly(60, 0));
  }

  @Test
  void loadingTheClientDoesNotCountAgainstTheStore() {
    assertDoesNotThrow(() -> new TwoSites(10, Variant.REAL).returnSlowly(1, 180));
  }

  @Test
  void loadingTheClientDoesNotCountAgainstDiscovery() {
    assertDoesNotThrow(() -> new TwoSites(10, Variant.REAL).loadDiscoverySlowly(false));
  }

  @Test
  void anEarlyStartIsUndoneAlthoughDiscoveryLoadsSlowly() {
    assertDoesNotThrow(() -> new TwoSites(10, Variant.REAL).loadDiscoverySlowly(true));
  }

  @Test
  void aNodeThatKeepsLoadingClassesStartsEventually() {
    Violation started =
        assertThrows(Violation.class, () -> new TwoSites(10, Variant.REAL).returnSlowly(1, 660));
    assertTrue(started.getMessage().contains("two clusters"), started.getMessage());
  }

  @Test
  void catchesNodesThatDoNotAsk() {
    Violation found =
        assertThrows(
            Violation.class, () -> new TwoSites(6, Variant.of(Variant.Flaw.HIDES_RESTORES)).run());
    assertEquals(1, found.invariant(), found::getMessage);
  }

  @Test
  void catchesACloneThatCountsAsTheOwner() {
    Violation found =
        assertThrows(
            Violation.class,
            () -> new TwoSites(19, Variant.of(Variant.Flaw.TRUSTS_CLUSTER_IDS)).run());
    assertEquals(23, found.invariant(), found::getMessage);
  }

  @Test
  void catchesALauncherThatDoesNotCompareTheRecord() {
    Variant careless = Variant.of(Variant.Flaw.SKIPS_COMPARISON);
    Violation found =
        assertThrows(
            Violation.class,
            () -> LongStream.range(0, 100).forEach(i -> new TwoSites(14 * i + 9, careless).run()));
    assertEquals(23, found.invariant(), found::getMessage);
  }
}
