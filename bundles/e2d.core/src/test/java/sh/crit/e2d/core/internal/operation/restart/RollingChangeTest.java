package sh.crit.e2d.core.internal.operation.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.learner;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.core.internal.HandScheduler;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.operation.Operation.Kind;

/** An etcd is restarted only while the other members can serve without it. */
class RollingChangeTest {
  private final OperationBench bench = new OperationBench();

  RollingChangeTest() {
    bench.running = true;
    bench.reachable("n2", 2, Duration.ofSeconds(1), true, Observations.intact(false));
    runs(Set.of(1L, 2L, 3L), voter(2), voter(1), voter(3));
  }

  private void runs(Set<Long> answering, Member... members) {
    bench.etcds.reading = Optional.of(cluster(members));
    bench.etcds.answering = answering;
  }

  private void assertRefused(String subject, String why) {
    E2dException e = assertThrows(E2dException.class, () -> bench.operation(Kind.RESTART, subject));
    assertTrue(e.getMessage().contains(why), e.getMessage());
    assertEquals(List.of(), bench.launches, "a refused order stops no etcd");
  }

  private List<EtcdLaunch.Mode> launched() {
    return bench.launches.stream().map(EtcdLaunch::mode).toList();
  }

  @Test
  void restartsUnderTheLock() throws Exception {
    String done = bench.operation(Kind.RESTART, "").effects().toString();

    assertTrue(done.contains("serves again"), done);
    assertEquals(List.of(EtcdLaunch.Mode.RESTART), launched());
    assertEquals(List.of("'restart' on n1 since 1970-01-01T00:00:00Z"), bench.lock.claims);
    assertEquals(Optional.empty(), bench.lock.claim);
    assertEquals(List.of(), bench.etcds.led);
  }

  @Test
  void keepsTheLockWhileALargeDatabaseIsLoaded() throws Exception {
    bench.scheduler.beBusyFor(Duration.ofMinutes(5));

    String done = bench.operation(Kind.RESTART, "").effects().toString();

    assertTrue(done.contains("serves again after 5 min"), done);
    assertEquals(60, bench.lock.renewals);
  }

  @Test
  void givesUpAfterAQuarterOfAnHourHoweverLongEachQuestionTakes() {
    bench.etcds.blocked = Set.of(1L);
    bench.duringPause(() -> bench.scheduler.pass(Duration.ofSeconds(4)));

    E2dException e = assertThrows(E2dException.class, () -> bench.operation(Kind.RESTART, ""));

    assertTrue(e.getMessage().contains("has not served since; it runs"), e.getMessage());
    assertEquals(15, Duration.ofNanos(bench.scheduler.nanos() - HandScheduler.NOW).toMinutes());
    assertTrue(bench.lock.renewals > 150, "renewals: " + bench.lock.renewals);
  }

  @Test
  void waitsForAsLongAsEtcdLoads() throws Exception {
    bench.etcds.blocked = Set.of(1L);
    bench.duringPause(() -> {
      bench.scheduler.pass(Duration.ofSeconds(30));
      bench.binaryManager.loaded += 100 << 20;
      bench.etcds.blocked = bench.binaryManager.loaded < 8L << 30 ? Set.of(1L) : Set.of();
    });

    String done = bench.operation(Kind.RESTART, "").effects().toString();

    assertTrue(done.contains("serves again"), done);
    assertTrue(Duration.ofNanos(bench.scheduler.nanos() - HandScheduler.NOW).toMinutes() > 40);
  }

  @Test
  void withoutTheLockItAsksWhetherAnotherNodeRestarts() {
    bench.lock.full = true;
    bench.questions.answers.put("n2 restarting ", "true");

    assertRefused("", "n2 is restarting its etcd");
  }

  @Test
  void anUnhealthyVoterCountsOnlyWhileItServesReadsAndGetsNoLeadership() throws Exception {
    runs(Set.of(1L, 2L, 3L), voter(1), voter(2), voter(3));
    bench.sightings.clear();
    bench.seenMeasurements =
        new Measurements(
            Measurements.Timers.DEFAULT,
            new Measurements.Disk(2, 9000, ""),
            Measurements.Cpu.NONE,
            Measurements.Ram.NONE,
            Measurements.Progress.NONE,
            Measurements.Crashes.NONE,
            List.of(),
            Measurements.Comparison.NONE);
    bench.reachable("n2", 2, Duration.ZERO, true, Observations.intact(false));
    bench.etcds.blocked = Set.of(2L);
    assertRefused("", "no answer from n2");

    bench.etcds.blocked = Set.of();
    bench.operation(Kind.RESTART, "");
    assertEquals(List.of(3L), bench.etcds.led);
  }

  @Test
  void movesLeadershipFirst() throws Exception {
    runs(Set.of(1L, 2L, 3L), voter(1), voter(2), voter(3));

    bench.operation(Kind.RESTART, "n1");

    assertEquals(List.of(2L), bench.etcds.led);
    assertEquals(List.of(EtcdLaunch.Mode.RESTART), launched());
  }

  @Test
  void refusesWhileAnotherNodeHasTheLock() {
    bench.lock.claim = Optional.of("'restart' on n2");

    assertRefused("", "'restart' on n2");
  }

  @Test
  void requiresAnswersFromAllOthers() {
    runs(Set.of(1L, 2L), voter(2), voter(1), voter(3));

    assertRefused("", "no answer from n3");
  }

  @Test
  void requiresAQuorumOfTheOthers() {
    runs(Set.of(1L, 2L), voter(2), voter(1));

    assertRefused("", "2 voters and no quorum without this one");
  }

  @Test
  void onlyVoterRestartsAtOnce() throws Exception {
    bench.sightings.clear();
    runs(Set.of(1L), voter(1));

    bench.operation(Kind.RESTART, "");

    assertEquals(List.of(EtcdLaunch.Mode.RESTART), launched());
    assertEquals(List.of(), bench.etcds.led);
  }

  @Test
  void changesThePeerUrlToTls() throws Exception {
    bench.scheme = "https:";
    bench.etcds.secured = Set.of(1L, 2L);
    assertRefused("", "yet on n3");
    assertEquals(Map.of(), bench.etcds.readdressed);

    bench.etcds.secured = Set.of(1L, 2L, 3L);
    String done = bench.operation(Kind.RESTART, "").effects().toString();

    assertTrue(done.contains("serves again"), done);
    assertEquals(Map.of(1L, "https://10.0.0.1:2380"), bench.etcds.readdressed);
    assertEquals(List.of("http://10.0.0.1:2379"), bench.etcds.settled);
    assertEquals(List.of(EtcdLaunch.Mode.RESTART), launched());

    bench.etcds.readdressed.clear();
    bench.operation(Kind.RESTART, "");
    assertEquals(Map.of(), bench.etcds.readdressed, "once is enough");
  }

  @Test
  void doesNotChangeTheUrlOfALearnerThatEtcdWouldTakeForAVoter() throws Exception {
    runs(Set.of(1L, 2L, 3L), voter(2), learner(1), voter(3));
    bench.scheme = "https:";
    bench.etcds.secured = Set.of(1L, 2L, 3L);
    bench.etcds.version = "3.5.30";
    assertRefused("", "this node is still a learner");
    assertEquals(Map.of(), bench.etcds.readdressed);

    bench.etcds.version = "3.5.31";
    bench.operation(Kind.RESTART, "");
    assertEquals(Set.of(1L), bench.etcds.readdressed.keySet());
  }

  @Test
  void firstStartsEtcdWithCertificates() throws Exception {
    bench.scheme = "https:";
    bench.etcds.secured = Set.of(2L, 3L);

    bench.operation(Kind.RESTART, "");

    assertEquals(Map.of(), bench.etcds.readdressed);
    assertEquals(List.of(EtcdLaunch.Mode.RESTART), launched());
  }

  @Test
  void requiresAnActiveNodeWithARunningEtcd() {
    assertRefused("n2", "this node is n1; run the command on n2");
    bench.state = bench.state.withStance(Stance.PAUSED);
    assertRefused("", "this node is paused; e2d resume first");
    bench.state = bench.state.withStance(Stance.ACTIVE);
    bench.running = false;
    assertRefused("", "etcd does not run on this node");
  }
}
