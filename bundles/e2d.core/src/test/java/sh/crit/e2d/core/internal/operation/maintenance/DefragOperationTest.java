package sh.crit.e2d.core.internal.operation.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.learner;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.operation.OperationService;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.gossip.Questions.Responder;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.Operation.Kind;

/** Member 1 is the node's own, and leads. */
class DefragOperationTest {
  private static final long MIB = 1 << 20;

  private final OperationBench bench = new OperationBench();

  DefragOperationTest() {
    bench.onDisk = Observations.intact(false);
    bench.running = true;
    bench.state = bench.state.withName("n1");
    bench.etcds.answering = Set.of(1L, 2L, 3L, 4L);
    members(voter(1), voter(2), voter(3));
    for (int node : List.of(2, 3)) {
      bench.reachable("n" + node, node, Duration.ofSeconds(1), true, Observations.intact(false));
      bench.questions.answers.put("n" + node + " defrag check", "");
      bench.questions.answers.put("n" + node + " defrag run", "done");
    }
  }

  private void members(Member... members) {
    bench.etcds.reading = Optional.of(cluster(members));
  }

  private void assertRefused(String subject, String why) {
    E2dException e = assertThrows(E2dException.class, () -> bench.operation(Kind.DEFRAG, subject));
    assertTrue(e.getMessage().contains(why), e.getMessage());
    assertEquals(List.of(), bench.stops);
    assertEquals(List.of(), bench.etcds.led);
    assertTrue(bench.questions.asked.stream().noneMatch(asked -> asked.endsWith("run")));
  }

  @Test
  void allButLearnersCostOneHandOver() throws Exception {
    members(voter(1), voter(2), voter(3), learner(4));

    List<String> done = bench.operation(Kind.DEFRAG, "all").effects();

    assertEquals(
        List.of(
            "n2: done",
            "n3: done",
            "n4: skipped, because it is a learner",
            "n1: 1000 bytes before, 1000 after"),
        done);
    assertEquals(List.of(2L), bench.etcds.led);
    assertEquals(List.of(1L), bench.etcds.defragmented);
    assertEquals(List.of(Duration.ofSeconds(10)), bench.stops);
    assertEquals(1, bench.launches.size());
  }

  @Test
  void theLeaderHandsOverToAMemberThatIsDone() throws Exception {
    bench.etcds.files.put(2L, new DatabaseFile(500 * MIB, 100 * MIB, 0));

    bench.operation(Kind.DEFRAG, "");

    assertEquals(List.of(3L), bench.etcds.led);
  }

  @Test
  void refusesWhatWouldCostTheQuorum() {
    bench.etcds.answering = Set.of(1L, 2L);
    assertRefused("", "no answer from n3");
    assertRefused("all", "no answer from n3");
  }

  @Test
  void twoVotersKeepRunningAndTheLeaderHandsOver() throws Exception {
    members(voter(1), voter(2));
    var _ = bench.operations();
    String why = bench.questions.responders.get("defrag").answer("check");
    bench.questions.answers.put("n2 defrag check", why);

    bench.operation(Kind.DEFRAG, "all");

    assertEquals(List.of(2L, 1L), bench.etcds.online);
    assertEquals(List.of(2L), bench.etcds.led);
    assertEquals(List.of(), bench.stops);
    assertEquals(
        "n2: etcd is defragmented while it runs (the cluster has 2 voters and no quorum without"
            + " this one): its clients wait for about 2 s, and the other members serve meanwhile",
        bench.progress.get(0));
  }

  @Test
  void aPausedNodeAndOneOfAnEarlierVersionKeepTheirEtcdsRunning() throws Exception {
    bench.state = bench.state.withStance(Stance.PAUSED);
    bench.binaryManager.space = false;
    assertRefused("", "no room for a copy");

    bench.binaryManager.space = true;
    bench.questions.answers.remove("n3 defrag check");
    assertEquals("n2: done", bench.operation(Kind.DEFRAG, "all").effects().get(0));
    assertEquals(List.of(3L, 1L), bench.etcds.online);
    assertEquals(List.of(), bench.stops);
  }

  @Test
  void aFullDatabaseDoesNotWaitForAMissingMemberUnlessThatRestarts() throws Exception {
    bench.lock.full = true;
    bench.etcds.problems = List.of("memberID:2 alarm:NOSPACE ");
    bench.etcds.answering = Set.of(1L, 2L);
    bench.questions.answers.put("n3 restarting ", "true");
    assertRefused("", "n3 is restarting its etcd");

    bench.questions.answers.put("n3 restarting ", "false");
    List<String> done = bench.operation(Kind.DEFRAG, "all").effects();
    assertEquals("n3: skipped, because it does not answer", done.get(1));
    assertEquals(List.of(1L), bench.etcds.online);
  }

  @Test
  void nobodyBeginsUnlessAllCan() {
    bench.binaryManager.space = false;
    assertRefused("all", "no room for a copy");

    bench.binaryManager.space = true;
    bench.etcds.backedUp = true;
    assertRefused("all", "a backup is being read");

    bench.etcds.backedUp = false;
    bench.lock.claim = Optional.of("'remove n2' on n3");
    assertRefused("all", "'remove n2' on n3; nothing was changed");
  }

  @Test
  void comesBackAtOnceWhenTheOthersLoseTheirQuorum() throws Exception {
    bench.scheduler.beBusyFor(Duration.ofSeconds(3));
    bench.etcds.lostBy = Set.of(2L, 3L);

    E2dException e = assertThrows(E2dException.class, () -> bench.operation(Kind.DEFRAG, ""));

    assertTrue(e.getMessage().contains("the other members lost their quorum"), e.getMessage());
    assertTrue(bench.running);
  }

  @Test
  void aNodeThatStopsDoesNotWaitForIt() {
    OperationService operations = bench.operations();
    bench.scheduler.beBusyFor(Duration.ofSeconds(3));
    bench.duringPause(() -> fail("it waits for an etcd that is being stopped"));
    Operation operation = Operation.of(Kind.DEFRAG, "", "");
    Consumer<String> stop =
        line -> {
          operations.close();
          bench.etcds.blocked = Set.of(1L);
        };

    E2dException e = assertThrows(E2dException.class, () -> operations.operation(operation, stop));

    assertEquals("this node is stopping", e.getMessage());
    assertEquals(Optional.empty(), bench.lock.claim);
    assertEquals(List.of(), bench.etcds.defragmented);
  }

  @Test
  void theOnlyVoterTellsTheCostAndRenewsShortLeasesUntilClientsAreBack() throws Exception {
    members(voter(1));
    bench.etcds.files.put(1L, new DatabaseFile(900 * MIB, 500 * MIB, 0));
    bench.etcds.leases.put(7L, Duration.ofSeconds(3));
    bench.etcds.leases.put(8L, Duration.ofSeconds(60));
    bench.scheduler.beBusyFor(Duration.ofSeconds(10));

    bench.operation(Kind.DEFRAG, "");

    String said = bench.progress.get(0);
    assertTrue(said.contains("no client is served for about 12 s"), said);
    assertTrue(said.contains("a client may lose its lease of 3 s"), said);
    assertEquals(List.of(Duration.ZERO), bench.stops, "leases would run out in an orderly end");
    assertEquals(Set.of(7L), Set.copyOf(bench.etcds.renewed));
    assertEquals(22, bench.etcds.renewed.size(), "twice a second, for the pause and a second");
  }

  @Test
  void anEarlyVersionIsNotKilled() throws Exception {
    members(voter(1));
    bench.etcds.version = "3.4.23";

    bench.operation(Kind.DEFRAG, "");

    assertEquals(List.of(Duration.ofSeconds(10)), bench.stops);
    assertTrue(bench.progress.get(0).contains("about 9 s"), bench.progress.get(0));
  }

  @Test
  void theLockDoesNotOutrankANodeThatBeganWhileTheDatabaseWasFull() {
    bench.questions.answers.put("n3 restarting ", "true");

    assertRefused("", "n3 is restarting its etcd");
  }

  @Test
  void onPlainGossipOnlyTheLockForThisMemberIsAnOperation() throws Exception {
    bench.securedGossip = false;
    var _ = bench.operations();
    Responder node = bench.questions.responders.get("defrag");

    assertThrows(E2dException.class, () -> node.answer("run"));
    bench.lock.claim = Optional.of("'defrag " + HexId.format(2) + "' on n3");
    assertThrows(E2dException.class, () -> node.answer("run"));
    assertEquals(List.of(), bench.stops);

    bench.lock.claim = Optional.of("'defrag " + HexId.format(1) + "' on n3");
    assertEquals("1000 bytes before, 1000 after", node.answer("run"));
  }

  @Test
  void aFullDatabaseIsDefragmentedWithoutTheLockButInTurn() throws Exception {
    bench.securedGossip = false;
    bench.lock.full = true;
    bench.etcds.problems = List.of("memberID:2 alarm:NOSPACE ");
    bench.questions.answers.put("n3 restarting ", "true");
    assertRefused("", "n3 is restarting its etcd");

    bench.questions.answers.put("n3 restarting ", "false");
    var _ = bench.questions.responders.get("defrag").answer("run");
    assertEquals(List.of(1L), bench.etcds.defragmented);
  }

  @Test
  void theAnswerOfAnotherNodeStaysOneLine() throws Exception {
    bench.questions.answers.put("n2 defrag run", "done\nERROR");

    assertEquals("n2: done?ERROR", bench.operation(Kind.DEFRAG, "all").effects().get(0));
  }

  @Test
  void aMemberThatGotTheLeadersFileIsDefragmentedWhileItRuns() throws Exception {
    bench.etcds.files.put(2L, new DatabaseFile(500 * MIB, 100 * MIB, 0));

    List<String> done = bench.operation(Kind.DEFRAG, "all").effects();

    assertEquals(List.of(2L), bench.etcds.online);
    assertEquals("n2: 524288000 bytes before, 104857600 after", done.get(0));
  }
}
