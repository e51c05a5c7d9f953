package sh.crit.e2d.standby.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two or three regions under faults and orders: never two clusters that take writes once a failover
 * was seen, and nothing lost that no plan has named.
 */
class StandbySimTest {

  private static final int FIRST = Integer.getInteger("e2d.sim.seed", 1);
  private static final int SCHEDULES = Integer.getInteger("e2d.sim.schedules", 200);

  @Test
  void schedulesKeepTheInvariants(@TempDir Path dir) throws Exception {
    Map<String, Integer> played = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    for (int seed = FIRST; seed < FIRST + SCHEDULES && failures.size() < 8; seed++) {
      try {
        new SimSchedule(seed, Files.createDirectory(dir.resolve("" + seed)), played, SimMutant.NONE)
            .play();
      } catch (AssertionError e) {
        failures.add("-De2d.sim.schedules=1 -De2d.sim.seed=" + seed + ": " + e.getMessage());
      }
    }
    Files.writeString(Path.of("target", "standby-campaign.txt"), played + "\n");

    List<String> heads =
        failures.stream().map(all -> all.lines().findFirst().orElseThrow()).toList();
    assertTrue(
        failures.isEmpty(),
        () -> String.join("\n", heads) + "\n\n" + String.join("\n\n", failures));
    if (SCHEDULES >= 100) {
      for (String kind :
          List.of(
              "planned",
              "unplanned",
              "unanswered",
              "early",
              "skewed",
              "refused as full",
              "taken back",
              "way back with a list")) {
        assertTrue(played.getOrDefault(kind, 0) > 0, kind + " was never played: " + played);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "DOES_NOT_WAIT, a primary that answers counts as lost",
    "COMPARES_CLOCKS, a primary that answers counts as lost",
    "KEEPS_ITS_HISTORY, is full although its primary has room",
    "OVERLOOKS_A_FULL_DATABASE, a full standby plans to take writes"
  })
  void aMutantIsCaught(SimMutant mutant, String violation, @TempDir Path dir) throws Exception {
    boolean caught = false;
    for (int seed = 1; seed <= 100 && !caught; seed++) {
      try {
        new SimSchedule(seed, dir, new TreeMap<>(), mutant).play();
      } catch (AssertionError e) {
        caught = e.getMessage().lines().findFirst().orElseThrow().contains(violation);
      }
    }
    assertTrue(caught);
  }

  /** Faults that only a longer campaign has found. */
  @ParameterizedTest
  @ValueSource(ints = {22, 1879, 5243})
  void rareSchedulesKeepTheInvariants(int seed, @TempDir Path dir) throws Exception {
    new SimSchedule(seed, dir, new TreeMap<>(), SimMutant.NONE).play();
  }
}
