package sh.crit.e2d.core.internal.engine.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.core.internal.HandScheduler;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.RestoreTrace;

class MachineLookupsTest {
  private static final List<CloudMachine> LISTED =
      List.of(new CloudMachine("own", "10.0.0.1", "", State.RUNNING));

  private final HandScheduler scheduler = new HandScheduler();
  private final MachineLookups lookups =
      new MachineLookups(scheduler, new DiscoveryPace(), () -> {});
  private int calls;

  MachineLookupsTest() {
    follow(Verdict.ASKING, LISTED);
  }

  private void follow(Verdict verdict, List<CloudMachine> listed) {
    Set<String> ids = Set.of("own", "a", "b");
    lookups.follow(
        new Ownership(
            verdict,
            "",
            "",
            RestoreTrace.NONE,
            Set.of(),
            ids,
            true,
            Optional.empty(),
            Ownership.Finding.NONE),
        listed);
  }

  private static Optional<State> fail(String id) throws E2dException {
    throw new E2dException(ErrorCode.UNREACHABLE, "test", id, "throttled");
  }

  private boolean waitsAfter(int seconds, State state) {
    return waitsAfter(seconds, id -> Optional.of(state));
  }

  private boolean waitsAfter(int seconds, MachineLookups.Source source) {
    for (int i = 0; i < seconds; i++) {
      lookups.poll(id -> {
        calls++;
        return source.state(id);
      });
      scheduler.run();
      scheduler.pass(Duration.ofSeconds(1));
    }
    return !lookups.report().returning().isEmpty() || !lookups.report().pending().isEmpty();
  }

  @Test
  void aHangingLookupIsAwaitedForABoundedTime() {
    lookups.poll(id -> Optional.of(State.STOPPED));
    assertEquals(List.of("a", "b"), lookups.report().pending());
    scheduler.pass(Duration.ofSeconds(20));
    assertEquals(List.of(), lookups.report().pending());
  }

  @Test
  void aFailingLookupIsRetriedForABoundedTime() {
    assertFalse(waitsAfter(20, MachineLookupsTest::fail));
    assertEquals(6, calls);
    follow(Verdict.FREE, LISTED);
    assertFalse(waitsAfter(1, MachineLookupsTest::fail));
  }

  @Test
  void aStoppedMachineOutlastsFailuresUntilItIsDeleted() {
    assertTrue(waitsAfter(60, id -> id.equals("a") ? fail(id) : Optional.of(State.STOPPED)));
    follow(Verdict.FREE, List.of());
    assertTrue(waitsAfter(3600, MachineLookupsTest::fail));
    assertFalse(waitsAfter(60, id -> Optional.empty()));
  }

  @Test
  void aStartedMachineHasTimeToBoot() {
    assertTrue(waitsAfter(60, State.STARTING));
    assertTrue(waitsAfter(299, State.RUNNING));
    assertFalse(waitsAfter(1, State.RUNNING));
  }

  @Test
  void aRunningMachineIsLookedUpAgainWhenItsNodeFallsUnreachable() {
    assertFalse(waitsAfter(1, State.RUNNING));
    follow(Verdict.FREE, LISTED);
    assertEquals(List.of("a", "b"), lookups.report().pending());
    assertFalse(waitsAfter(1, State.RUNNING));
    follow(Verdict.FREE, LISTED);
    assertEquals(List.of(), lookups.report().pending());
  }

  @Test
  void anHourOfWaitingTakesFewRequests() {
    assertTrue(waitsAfter(3600, State.STOPPED));
    assertEquals(120, calls);
  }
}
