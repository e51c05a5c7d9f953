package sh.crit.e2d.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * Plays the lives of groups whose machines are replaced. {@code -De2d.sim.groups=N} plays N
 * schedules, and {@code -De2d.sim.story=NAME} only those of one story.
 */
@Tag("long")
@Slots(Slots.ALONE)
class GroupSimTest {
  private record Played(GroupPlan plan, boolean helped, Optional<Violation> violation) {
    static Played of(GroupPlan plan, Variant variant) {
      try {
        return new Played(
            plan, new GroupSimulation(plan, variant).run().helped(), Optional.empty());
      } catch (Violation violation) {
        return new Played(plan, false, Optional.of(violation));
      }
    }

    String line() {
      return violation.flatMap(v -> v.getMessage().lines().findFirst()).orElse("needed an order")
          + ": "
          + plan
          + "\n";
    }
  }

  private static Stream<GroupPlan> plans(long firstSeed, String story) {
    Set<GroupStory> stories =
        story.isEmpty() ? EnumSet.allOf(GroupStory.class) : Set.of(GroupStory.valueOf(story));
    return LongStream.iterate(firstSeed, seed -> seed + 1)
        .mapToObj(GroupPlan::of)
        .filter(plan -> stories.contains(plan.story()));
  }

  @Test
  void theClusterOutlivesItsMachines() throws IOException {
    List<GroupPlan> plans =
        plans(Long.getLong("e2d.sim.seed", 1), System.getProperty("e2d.sim.story", ""))
            .limit(Integer.getInteger("e2d.sim.groups", 3 * GroupStory.values().length))
            .toList();
    List<Played> all = plans.parallelStream().map(plan -> Played.of(plan, Variant.REAL)).toList();
    List<Played> broken = all.stream().filter(p -> p.violation().isPresent()).toList();
    List<Played> helped = all.stream().filter(Played::helped).toList();
    CampaignReport.write(
        "groups",
        "%d schedules of groups, %d violations; %d needed an order%n%s"
            .formatted(
                all.size(),
                broken.size(),
                helped.size(),
                Stream.concat(broken.stream(), helped.stream())
                    .map(Played::line)
                    .collect(Collectors.joining())));
    if (!broken.isEmpty()) {
      throw broken.get(0).violation().orElseThrow();
    }
  }

  /** The variations of itests/checks/auto-scaling, with the default timeout and no other faults. */
  @ParameterizedTest
  @CsvSource({
    "TERMINATE_FIRST, 3, NOTICES, 1",
    "TERMINATE_FIRST, 3, HOOKS, 1",
    "TERMINATE_FIRST, 1, HOOKS, 2",
    "LAUNCH_FIRST, 3, NOTICES, 1",
    "LAUNCH_FIRST, 1, NOTICES, 1",
    "SCALE_IN, 3, NOTICES, 1",
    "SCALE_IN, 3, HOOKS, 1",
    "REBOOT, 3, NOTICES, 2",
    "WARM_POOL, 3, HOOKS, 1",
    "ZONE_LOST, 3, NOTICES, 2",
    "ALL_KILLED, 3, NOTICES, 3",
    "ALL_STOPPED, 3, NOTICES, 3",
    "UNTAGGED, 3, NOTICES, 9"
  })
  void survivesWhatAnAutoScalingGroupDoes(String story, int size, String support, int seeds) {
    LongStream.rangeClosed(1, seeds)
        .parallel()
        .mapToObj(seed ->
            new GroupPlan(
                seed,
                GroupStory.valueOf(story),
                size,
                0,
                GroupPlan.Support.valueOf(support),
                true,
                true,
                true,
                false,
                300))
        .forEach(plan -> new GroupSimulation(plan, Variant.REAL).run());
  }

  @ParameterizedTest
  @CsvSource({
    "CALLS_STOPPED_GONE, LEFT_BEHIND, 4",
    "HIDES_STOPPED, ALL_STOPPED, 1",
    "PROVES_NOTHING, MAJORITY_KILLED, 7",
    "WAITS_FOR_NOBODY, SCALE_IN, 20",
    "STORES_NO_REMAINS, SCALE_TO_ZERO, 20",
    "IGNORES_SIGTERM, SCALE_IN, 20"
  })
  void catchesAFlaw(Variant.Flaw flaw, String story, int invariant) {
    assertTrue(
        plans(1, story)
            .limit(20)
            .anyMatch(plan ->
                Played.of(plan, Variant.of(flaw))
                        .violation()
                        .filter(v -> v.invariant() == invariant)
                        .isPresent()
                    && Played.of(plan, Variant.REAL).violation().isEmpty()));
  }

  /**
   * Rare moments: a kill just after a member was added or removed, and a platform that lags and
   * then fails.
   */
  @ParameterizedTest
  @ValueSource(longs = {160, 299, 1078, 1116, 1236, 1249, 6658, 7082, 9476})
  void survivesARareMoment(long seed) {
    new GroupSimulation(GroupPlan.of(seed), Variant.REAL).run();
  }

  @Test
  void equalSeedsGiveEqualRuns() {
    GroupPlan plan = GroupPlan.of(1);
    assertEquals(
        new GroupSimulation(plan, Variant.REAL).run(),
        new GroupSimulation(plan, Variant.REAL).run());
  }
}
