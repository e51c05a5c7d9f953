package sh.crit.e2d.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.etcd.data.DataDirectory;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * Shows that the simulator finds mistakes: it detects each kind of wrong decision, detects it again
 * with the same seed, and also with the shrunk schedule.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Slots(Slots.ALONE)
class BrokenBrainSimTest {
  private static final long SEEDS = 300;

  /** Where the search begins for those that few schedules catch. */
  private static final Map<BrokenBrains, Long> RARE =
      Map.of(
          BrokenBrains.RESTORES_ALONE,
          11L,
          BrokenBrains.EVICTS_BELOW_THE_FLOOR,
          48L,
          BrokenBrains.FORGETS_ITS_COMMITMENT,
          140L,
          BrokenBrains.RESTARTS_WIPED_MEMBER,
          60L,
          BrokenBrains.FOUNDS_BESIDE_A_BACKUP,
          140L,
          BrokenBrains.RESTORES_THE_OLDEST,
          113L,
          BrokenBrains.RECOVERS_STALE_DATA,
          463L);

  private final Mutants mutants = new Mutants();

  @AfterAll
  void report() throws IOException {
    mutants.report();
  }

  @ParameterizedTest
  @EnumSource
  @Execution(ExecutionMode.CONCURRENT)
  void isDetectedRepeatedly(BrokenBrains brain) {
    mutants.made(brain.name());
    Shrinker.Failing failing = firstFailing(brain);
    String report = failing.violation().getMessage();
    assertTrue(report.contains("invariant " + brain.invariant() + ": "), report);
    assertTrue(report.contains(failing.schedule().options() + " -De2d.sim.brain="), report);
    assertEquals(
        report, Shrinker.play(failing.schedule(), brain.variant()).orElseThrow().getMessage());
    mutants.caught(brain.name(), failing.violation());
  }

  @ParameterizedTest
  @EnumSource(names = {"RESTARTS_WIPED_MEMBER", "EVICTS_AT_ONCE", "FORGETS_ITS_COMMITMENT"})
  @Execution(ExecutionMode.CONCURRENT)
  void shrinksToFewFaultsWithTheSameViolation(BrokenBrains brain) {
    Shrinker.Failing failing = firstFailing(brain);
    Shrinker.Failing least = new Shrinker(brain.variant()).smallest(failing);
    int before = failing.schedule().faults().size();
    int after = least.schedule().faults().size();
    assertTrue(after < before, after + " of " + before + " faults are left");
    Violation again = Shrinker.play(least.schedule(), brain.variant()).orElseThrow();
    assertEquals(failing.violation().invariant(), again.invariant());
    assertTrue(
        again.getMessage().contains(" -De2d.sim.keep=") || after == before, again.getMessage());
  }

  @Test
  void everyInvariantHasABrainThatViolatesIt() {
    Set<Integer> broken = new TreeSet<>();
    EnumSet.allOf(BrokenBrains.class).forEach(b -> broken.add(b.invariant()));
    assertEquals(Set.of(1, 2, 3, 4, 5, 6, 7, 8), broken);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void detectsDeletedData() {
    Variant deleter = Variant.of("", Deleter::new);
    assertDetected("DELETES_DATA", deleter, FaultKind.MIXED, 6, "was deleted", 1);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void detectsWritesThatEtcdDropsWhenItContinuesAlone() {
    Variant dropping = Variant.of(Variant.Flaw.DROPS_LOG_ENDS);
    Set<FaultKind> kinds =
        EnumSet.of(
            FaultKind.DATA_LOSS,
            FaultKind.POWER_CYCLE,
            FaultKind.POWER_OFF,
            FaultKind.SLOW_AND_LOSSY);
    assertDetected("DROPS_THE_LOGS_END", dropping, kinds, 2, "drops acknowledged writes", 1112);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void detectsNamesThatCopiedMachinesShare() {
    Set<FaultKind> kinds = EnumSet.of(FaultKind.POWER_CYCLE);
    assertDetected(
        "SHARES_NAMES", Variant.of(Variant.Flaw.SHARES_NAMES), kinds, 7, "did not become", 1);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void detectsMembersThatStartWithoutAskingTheOthers() {
    Variant unasked = Variant.of(Variant.Flaw.STARTS_UNASKED);
    Set<FaultKind> kinds = EnumSet.of(FaultKind.MEMBERS_GIVEN_UP);
    assertDetected("STARTS_UNASKED", unasked, kinds, 1, "which went on without it", 80);
  }

  @ParameterizedTest
  @EnumSource(names = {"HIDES_RESTORES", "OVERLOOKS_ETCDS"})
  void detectsAStartBesideASuccessor(Variant.Flaw flaw) {
    Set<FaultKind> kinds = EnumSet.of(FaultKind.RESTORED_ELSEWHERE);
    assertDetected(flaw.name(), Variant.of(flaw), kinds, 1, "which went on without it", 1);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void detectsPermitsThatAreNeverWithdrawn() {
    Variant keeping = Variant.of(Variant.Flaw.KEEPS_PERMITS);
    assertDetected("KEEPS_PERMITS", keeping, FaultKind.MIXED, 2, "permitted to start first", 1);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void detectsNodesThatTakeADiskThatIsMountedLateForLost() {
    Variant blind = Variant.of(Variant.Flaw.IGNORES_MOUNTS);
    assertDetected("IGNORES_MOUNTS", blind, EnumSet.of(FaultKind.LATE_DISK), 1, "two clusters", 1);
  }

  private void assertDetected(
      String name,
      Variant mutant,
      Set<FaultKind> kinds,
      int invariant,
      String caughtBy,
      long first) {
    mutants.made(name);
    Shrinker.Failing failing = firstFailing(mutant, 3, kinds, caughtBy, first);
    assertEquals(invariant, failing.violation().invariant());
    assertEquals(Optional.empty(), Shrinker.play(failing.schedule(), Variant.REAL));
    mutants.caught(name, failing.violation());
  }

  private static Shrinker.Failing firstFailing(BrokenBrains brain) {
    return firstFailing(
        brain.variant(),
        brain.nodes(),
        brain.kinds(),
        brain.caughtBy(),
        RARE.getOrDefault(brain, 1L));
  }

  private static Shrinker.Failing firstFailing(
      Variant variant, int nodes, Set<FaultKind> kinds, String caughtBy, long first) {
    for (long seed = first; seed < first + SEEDS; seed++) {
      FaultSchedule schedule = FaultSchedule.of(Plan.of(seed, nodes), kinds);
      Optional<Violation> caught = Shrinker.play(schedule, variant);
      if (caught.filter(v -> v.getMessage().contains(caughtBy)).isPresent()) {
        return new Shrinker.Failing(schedule, caught.get());
      }
    }
    return fail("not caught in " + SEEDS + " schedules: " + caughtBy);
  }

  /** Deletes data that should be moved aside. */
  private record Deleter(EtcdHost host, DataDirectory sound) implements DataDirectory {
    @Override
    public DataDescriptor inspect() {
      return sound.inspect();
    }

    @Override
    public Path moveAside(String reason) throws E2dException {
      if (host.disk().data().isEmpty() || host.server().isPresent()) {
        return sound.moveAside(reason);
      }
      host.disk().delete();
      return Path.of("nowhere");
    }

    @Override
    public boolean isUnused() {
      return false;
    }

    @Override
    public Optional<String> freeUpSpace() {
      return Optional.empty();
    }

    @Override
    public boolean copyWouldEvict(long bytes) {
      return false;
    }
  }
}
