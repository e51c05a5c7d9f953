package sh.crit.e2d.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.testkit.sim.etcd.Affliction;

/** All addresses change, one node recovers the cluster, and the previous addresses return. */
class MovedBackSimTest {
  private final DirectedRun run = new DirectedRun(3, 0);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theCopiesThatWereGivenUpWaitForTheRecoveredNode(boolean announced) {
    moveAll("10.0.1.");
    run.machines().forEach(Machine::startAppliance);
    run.catchMoment(() -> !running().isEmpty());
    Machine recovered = running().get(0);
    if (!announced) {
      recovered.crashAppliance();
    }
    run.catchMoment(recovered::leads);
    DirectedRun.load(recovered);
    run.pass(4);

    moveAll("10.0.0.");
    run.machines().stream().filter(m -> !m.equals(recovered)).forEach(Machine::startAppliance);
    run.pass(60);
    assertEquals(List.of(), running());

    recovered.host().suffer(Affliction.LOADING, false);
    recovered.startAppliance();
    run.await(120, run::isWhole);
    run.machines()
        .forEach(m -> assertEquals("", m.snapshot().orElseThrow().seen().state().promisedTo()));
  }

  private void moveAll(String network) {
    run.machines().forEach(Machine::powerOff);
    run.machines().forEach(m -> m.moveTo(network + (m.node() + 1)));
  }

  private List<Machine> running() {
    return run.machines().stream().filter(m -> m.host().server().isPresent()).toList();
  }
}
