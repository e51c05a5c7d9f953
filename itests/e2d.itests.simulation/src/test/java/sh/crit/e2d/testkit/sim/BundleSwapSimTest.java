package sh.crit.e2d.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.testkit.sim.etcd.EtcdServer;

/** New engines beside etcds that are older than every timeout. */
class BundleSwapSimTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void everyEtcdKeepsRunning(int size) {
    DirectedRun run = new DirectedRun(size, 0);
    run.pass(360);
    List<EtcdServer> before = etcds(run);

    for (Machine machine : run.machines()) {
      machine.restartEngine();
      run.pass(20);
    }
    for (int round = 0; round < 10; round++) {
      run.machines().forEach(Machine::restartEngine);
      run.pass(round);
    }

    run.assertNoActionFor(90);
    assertEquals(before, etcds(run));
  }

  private static List<EtcdServer> etcds(DirectedRun run) {
    return run.machines().stream().flatMap(machine -> machine.host().server().stream()).toList();
  }

  /** {@code -De2d.sim.swaps=N} plays N schedules of each size. */
  @Tag("long")
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theInvariantsHoldAmongOtherFaults(int size) {
    Set<FaultKind> kinds = EnumSet.copyOf(FaultKind.MIXED);
    kinds.add(FaultKind.BUNDLE_SWAP);

    Campaign.of(
            size, 1, Integer.getInteger("e2d.sim.swaps", 30), plan -> FaultSchedule.of(plan, kinds))
        .requireNoViolation();
  }
}
