package sh.crit.e2d.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.brain.Brain;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.HealthHistory;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.DecisionMaker;
import sh.crit.e2d.testkit.sim.etcd.Affliction;

/** Shows that the simulator detects each kind of wrong action on an unhealthy member. */
class BrokenHealerSimTest {
  private static void assertDetected(
      String message, int size, DecisionMaker brain, Consumer<DirectedRun> faults) {
    DirectedRun run = new DirectedRun(size, 0, Variant.of("", brain));
    Violation found =
        assertThrows(
            Violation.class,
            () -> {
              faults.accept(run);
              run.pass(120);
            });
    assertTrue(found.getMessage().contains(message), found.getMessage());
  }

  /** Takes the step of a rule of its own wherever the real brain takes none. */
  private static DecisionMaker also(
      Situation situation, Function<Observation, Optional<Step>> rule) {
    return (spec, seen, memory, now) -> {
      Decision right = Brain.decide(spec, seen, memory, now);
      Optional<Step> step = rule.apply(seen);
      return step.isEmpty() || right.step().isPresent()
          ? right
          : new Decision(
              situation, right.status(), "broken", step, List.of(), List.of(), right.memory());
    };
  }

  private static DecisionMaker abortsTheUnresponsive() {
    return also(
        Situation.HUNG_ETCD,
        seen ->
            seen.etcd().measurements().progress().silentMillis() > 30_000
                ? Optional.of(
                    new Step.AbortEtcd(seen.etcd().process().pid(), seen.self().clientUrl()))
                : Optional.empty());
  }

  /** Leaves as soon as no other member shares its values. */
  private static DecisionMaker leavesWhenAlone() {
    return also(
        Situation.DATA_DIFFERS,
        seen ->
            seen.cluster()
                .value()
                .flatMap(cluster ->
                    cluster.members().stream()
                        .filter(m -> m.isAt(seen.self().peerUrl()))
                        .filter(m ->
                            seen.etcd()
                                .measurements()
                                .comparison()
                                .versions()
                                .contains(List.of(m.id())))
                        .findFirst()
                        .map(m -> new Step.Leave(cluster, m))));
  }

  @Test
  void abortingAnEtcdThatLoads() {
    assertDetected(
        "does not hang", 3, abortsTheUnresponsive(), run -> DirectedRun.load(run.leader()));
  }

  @Test
  void abortingAlthoughAllHang() {
    assertDetected(
        "all hang alike",
        3,
        abortsTheUnresponsive(),
        run -> run.machines().forEach(DirectedRun::hang));
  }

  @Test
  void ignoringManualHealing() {
    assertDetected(
        "against its operator's will",
        1,
        (spec, seen, memory, now) -> Brain.decide(spec.withHealing(true), seen, memory, now),
        run -> {
          run.leader().heal(false);
          DirectedRun.hang(run.leader());
        });
  }

  @Test
  void forgettingTheProbation() {
    DecisionMaker forgetful =
        (spec, seen, memory, now) -> {
          HealthHistory forgiven =
              new HealthHistory(
                  memory.healthHistory().leaderSince(),
                  Map.of(),
                  Map.of(),
                  HealthHistory.Probation.NONE);
          return Brain.decide(spec, seen, memory.withHealthHistory(forgiven), now);
        };
    assertDetected(
        "back and forth",
        3,
        forgetful,
        run -> run.machines().forEach(m -> m.host().suffer(Affliction.SLOW_WHILE_LEADING, true)));
  }

  @Test
  void leavingWithoutAMajority() {
    assertDetected(
        "no majority contradicts",
        3,
        leavesWhenAlone(),
        run -> run.machines().forEach(m -> m.alterValues(m.node())));
  }

  @Test
  void leavingAtTheSameTime() {
    assertDetected(
        "before the first is replaced",
        5,
        leavesWhenAlone(),
        run -> {
          run.pass(30);
          run.followers().subList(0, 2).forEach(m -> m.alterValues(m.node() + 1L));
        });
  }

  @Test
  void leavingAlthoughTheQuorumNeedsTheMember() {
    DecisionMaker rash =
        (spec, seen, memory, now) ->
            spec.heals()
                ? leavesWhenAlone().decide(spec, seen, memory, now)
                : Brain.decide(spec, seen, memory, now);
    assertDetected(
        "at the cost of the quorum",
        3,
        rash,
        run -> {
          List<Machine> followers = run.followers();
          run.machines().forEach(m -> m.heal(false));
          followers.get(0).alterValues(1);
          DirectedRun.load(followers.get(1));
          run.pass(40);
          followers.get(0).heal(true);
        });
  }
}
