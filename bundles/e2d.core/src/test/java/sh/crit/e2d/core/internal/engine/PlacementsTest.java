package sh.crit.e2d.core.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.observe.Endpoints;
import sh.crit.e2d.core.internal.state.FileStateStore;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.Placement;
import sh.crit.e2d.internal.operation.Operation;

/** What a node saves about machines that are gone, and what it no longer asks them. */
class PlacementsTest {
  private final OperationBench bench = new OperationBench();

  @Test
  void outlastARestart(@TempDir Path dir) throws E2dException {
    NodeState state =
        NodeState.NEW.withPlacements(List.of(new Placement("i2", -7, "i-0abc", true)));
    new FileStateStore(dir.resolve("state.json")).save(state);

    assertEquals(state, new FileStateStore(dir.resolve("state.json")).load());
  }

  @Test
  void aNodeIsForgottenUntilItIsSeenAgain() throws E2dException {
    bench.reachable("n2", 2, Duration.ofMinutes(1), true, Observations.intact(false));
    bench.reachable("n3", 3, Duration.ofMinutes(1), false, DataDescriptor.absent());
    bench.operation(Operation.Kind.FORGET, "");
    assertEquals(List.of(new Placement("i2", 0, "", true)), bench.observed().state().placements());

    bench.reachable("n2", 2, Duration.ZERO, true, Observations.intact(false));
    assertEquals(List.of(), bench.observed().state().placements());
  }

  @Test
  void anUnknownMachineIdGivesUpNothing() {
    bench.reachable("n2", 2, Duration.ofMinutes(1), true, Observations.intact(false));
    String refusal =
        assertThrows(E2dException.class, () -> bench.operation(Operation.Kind.FORGET, "i-9"))
            .getMessage();
    assertTrue(refusal.contains("with the ID 'i-9'"), refusal);
  }

  @Test
  void nobodyIsForgottenBesideASurvivor() {
    bench.reachable("n2", 2, Duration.ofMinutes(1), true, Observations.intact(false));
    bench.reachable("n3", 3, Duration.ZERO, false, Observations.intact(false));

    String refusal =
        assertThrows(E2dException.class, () -> bench.operation(Operation.Kind.FORGET, ""))
            .getMessage();
    assertTrue(refusal.contains("e2d recover --from n3"), refusal);
  }

  @Test
  void replacedMachinesGetNoShareOfADeadline() {
    bench.reachable("n2", 2, Duration.ofMinutes(1), true, Observations.intact(false));
    bench.reachable("n3", 3, Duration.ZERO, true, Observations.intact(false));
    List<String> living = List.of("http://10.0.0.3:2379");
    Member member = new Member(3, "n3", List.of("http://10.0.0.3:2380"), living, false);

    assertEquals(
        living, Endpoints.of(false, "", List.of(member), Optional.empty(), bench.sightings));
  }
}
