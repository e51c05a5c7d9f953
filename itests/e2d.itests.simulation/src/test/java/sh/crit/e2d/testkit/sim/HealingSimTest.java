package sh.crit.e2d.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.testkit.sim.SimNetwork.Channel;
import sh.crit.e2d.testkit.sim.etcd.Affliction;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;

/** Shows for single faults that the nodes heal what they should, and leave the rest alone. */
class HealingSimTest {
  @ParameterizedTest
  @EnumSource(names = {"SLOW_DISK", "LACKS_PROCESSOR"})
  void movesTheLeadershipFromAnUnhealthyLeaderOnce(Affliction affliction) {
    DirectedRun run = new DirectedRun(3, 0);
    Machine unhealthy = run.leader();
    unhealthy.host().suffer(affliction, true);
    run.await(20, () -> !unhealthy.leads());
    run.pass(60);
    assertEquals(Map.of(Situation.SICK_LEADER, 1), run.cures());
  }

  /** In these schedules, the leader's own node has found no majority for its data. */
  @ParameterizedTest
  @CsvSource({"3, 1772", "5, 2719"})
  void nobodyCopiesALeaderThatDoubtsItsOwnData(int nodes, long seed) {
    Campaign.of(nodes, seed, 1, FaultSchedule::unhealthy).requireNoViolation();
  }

  @Test
  void movesTheLeadershipToAMemberThatReachesAll() {
    DirectedRun run = new DirectedRun(3, 0);
    List<Machine> followers = run.followers();
    run.leader().cutPeerLink(followers.get(0));
    run.await(30, followers.get(1)::leads);
  }

  @ParameterizedTest
  @EnumSource(names = {"SLOW_DISK", "STALLED_DISK", "LACKS_PROCESSOR", "CRASHING"})
  void doesNothingWhenAllAreUnhealthyAlike(Affliction affliction) {
    DirectedRun run = new DirectedRun(3, 1);
    run.machines().forEach(m -> m.host().suffer(affliction, true));
    run.assertNoActionFor(60);
  }

  @Test
  void slownessThatFollowsTheLeadershipMovesItEverMoreRarely() {
    DirectedRun run = new DirectedRun(3, 0);
    run.machines().forEach(m -> m.host().suffer(Affliction.SLOW_WHILE_LEADING, true));
    run.pass(110);
    assertEquals(Map.of(Situation.SICK_LEADER, 2), run.cures());
    run.pass(450);
    assertEquals(Map.of(Situation.SICK_LEADER, 5), run.cures());
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "3, 1", "3, 2"})
  void restartsHungEtcdsWithinAMinute(int size, int hung) {
    DirectedRun run = new DirectedRun(size, 0);
    run.machines().subList(0, hung).forEach(DirectedRun::hang);
    run.await(60, run::isWhole);
    assertEquals(Map.of(Situation.HUNG_ETCD, hung), run.cures());
  }

  @Test
  void aLeaderInADeadlockIsRelievedBeforeItIsRestarted() {
    DirectedRun run = new DirectedRun(3, 0);
    Machine unhealthy = run.leader();
    unhealthy.host().server().orElseThrow().deadlock(true);
    run.await(10, () -> run.voters().stream().anyMatch(Machine::leads));
    assertEquals(Map.of(), run.cures());
    run.await(60, run::isWhole);
  }

  @Test
  void aFollowerInADeadlockKeepsItsVoteUntilADeadMemberIsBack() {
    DirectedRun run = new DirectedRun(3, 0);
    List<Machine> followers = run.followers();
    followers.get(0).powerOff();
    followers.get(1).host().server().orElseThrow().deadlock(true);
    run.assertNoActionFor(200);
    followers.get(0).startAppliance();
    run.await(60, run::isWhole);
  }

  @Test
  void restartsNothingWhenAllHang() {
    DirectedRun run = new DirectedRun(3, 0);
    run.machines().forEach(DirectedRun::hang);
    run.assertNoActionFor(70);
  }

  @Test
  void aNodeLeavesAlthoughItsEtcdHangs() {
    DirectedRun run = new DirectedRun(3, 0);
    Machine unhealthy = run.followers().get(0);
    DirectedRun.hang(unhealthy);
    run.operation(unhealthy, Operation.Kind.LEAVE);
    run.await(60, () -> unhealthy.host().disk().data().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leavesAMemberAloneThatLoadsOrServesAfterItsCrashes(boolean loads) {
    DirectedRun run = new DirectedRun(3, 1);
    EtcdHost host = run.followers().get(0).host();
    host.suffer(Affliction.CRASHING, true);
    run.pass(10);
    host.suffer(Affliction.CRASHING, false);
    host.suffer(Affliction.LOADING, loads);
    host.kill(EtcdExit.Reason.KILLED);
    run.assertNoActionFor(100);
  }

  @ParameterizedTest
  @CsvSource({"3, 1, STALLED_DISK", "3, 1, CRASHING", "5, 2, CRASHING"})
  void sparesTakeThePlacesOfUselessMembers(int size, int useless, Affliction affliction) {
    DirectedRun run = new DirectedRun(size, useless);
    List<Machine> unhealthy = run.followers().subList(0, useless);
    unhealthy.forEach(m -> m.host().suffer(affliction, true));
    run.await(useless * 150, () -> run.isWhole() && Collections.disjoint(run.voters(), unhealthy));
    assertEquals(Map.of(Situation.USELESS_MEMBER, useless), run.cures());
  }

  @Test
  void theUnhealthyNodeLeavesItsPlaceEvenToASlowSpare() {
    DirectedRun run = new DirectedRun(3, 1);
    Machine unhealthy = run.followers().get(0);
    Machine spare =
        run.machines().stream().filter(m -> m.host().server().isEmpty()).findFirst().orElseThrow();
    run.voters().forEach(m -> run.network().block(Channel.CLIENT, spare.node(), m.node()));
    unhealthy.host().suffer(Affliction.CRASHING, true);
    run.await(150, () -> unhealthy.host().disk().data().isEmpty());
    unhealthy.host().suffer(Affliction.CRASHING, false);
    run.pass(20);
    run.network().heal();
    run.await(30, () -> run.voters().contains(spare));
  }

  /** In this schedule all etcds hang before any has told its node who the members are. */
  @Test
  void initialMembersThatAllHangBreakNoInvariant() {
    assertEquals(
        Optional.empty(), Shrinker.play(FaultSchedule.unhealthy(Plan.of(607, 3)), Variant.REAL));
  }

  @Test
  void keepsAUselessMemberWithoutASpare() {
    DirectedRun run = new DirectedRun(3, 0);
    run.followers().get(0).host().suffer(Affliction.STALLED_DISK, true);
    run.assertNoActionFor(100);
  }

  @ParameterizedTest
  @CsvSource({"3, false, 1", "3, true, 0", "5, true, 1"})
  void theMajoritysValuesSurviveAlsoATotalLoss(int size, boolean leader, int followers) {
    DirectedRun run = new DirectedRun(size, 0);
    run.leader().alterValues(leader ? 1 : 0);
    run.followers().subList(0, followers).forEach(m -> m.alterValues(1));
    run.await(120, run::isWhole);
    run.pass(10);
    run.machines().forEach(DirectedRun::loseData);
    run.await(180, run::isWhole);
  }

  @Test
  void changesNothingWithoutAMajorityForOneVersion() {
    DirectedRun run = new DirectedRun(3, 1);
    run.voters().forEach(m -> m.alterValues(m.node()));
    run.pass(30);
    run.followers().get(0).host().suffer(Affliction.CRASHING, true);
    run.assertNoActionFor(100);
  }

  @Test
  void aNewMemberDoesNotGiveADisputedLeaderTheMajority() {
    DirectedRun run = new DirectedRun(3, 0);
    Machine wrong = run.leader();
    wrong.heal(false);
    wrong.alterValues(1);
    run.pass(30);
    DirectedRun.loseData(run.followers().get(0));
    run.assertNoActionFor(60);
    run.operation(wrong, Operation.Kind.LEAVE);
    run.await(30, () -> wrong.host().disk().data().isEmpty());
    run.operation(wrong, Operation.Kind.RESUME);
    run.await(120, run::isWhole);
  }

  @Test
  void aDifferingMemberStaysWhileTheQuorumNeedsIt() {
    DirectedRun run = new DirectedRun(3, 0);
    List<Machine> followers = run.followers();
    followers.get(0).heal(false);
    followers.get(0).alterValues(1);
    run.pass(30);
    DirectedRun.load(followers.get(1));
    run.pass(5);
    followers.get(0).heal(true);
    run.assertNoActionFor(40);
    followers.get(1).host().suffer(Affliction.LOADING, false);
    run.await(90, run::isWhole);
  }

  @ParameterizedTest
  @ValueSource(strings = {"paused", "manual", "without vitals"})
  void doesNothingWhileTheNodesAre(String how) {
    DirectedRun run = new DirectedRun(5, 0);
    for (Machine machine : run.machines()) {
      switch (how) {
        case "paused" -> run.operation(machine, Operation.Kind.PAUSE);
        case "manual" -> machine.heal(false);
        default -> machine.measure(false);
      }
    }
    run.pass(5);
    run.leader().host().suffer(Affliction.SLOW_DISK, true);
    run.followers().get(0).alterValues(1);
    DirectedRun.hang(run.followers().get(1));
    run.assertNoActionFor(50);
  }
}
