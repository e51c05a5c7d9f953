package sh.crit.e2d.core.internal.operation.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.Member;

/** Member 1 is the node's own. */
class SpaceMaintenanceTest {
  private static final long MIB = 1 << 20;
  private static final long QUOTA = 2048 * MIB;
  private static final DatabaseFile HOLLOW = new DatabaseFile(500 * MIB, 100 * MIB, QUOTA);
  private static final List<String> FULL = List.of("memberID:2 alarm:NOSPACE ");

  private final OperationBench bench = new OperationBench();

  SpaceMaintenanceTest() {
    bench.onDisk = Observations.intact(false);
    bench.running = true;
    bench.state = bench.state.withName("n1");
    bench.etcds.answering = Set.of(1L, 2L, 3L);
    leads(2);
    bench.etcds.files.put(1L, HOLLOW);
  }

  private void leads(int node) {
    List<Member> all = List.of(voter(1), voter(2), voter(3));
    Member[] leaderFirst =
        Stream.concat(
                all.stream().filter(m -> m.id() == node), all.stream().filter(m -> m.id() != node))
            .toArray(Member[]::new);
    bench.etcds.reading = Optional.of(cluster(leaderFirst));
  }

  /** Returns a keeper that has seen its member before the file was fragmented. */
  private SpaceMaintenance keeper() {
    SpaceMaintenance keeper = bench.spaceKeeper();
    DatabaseFile file = bench.etcds.files.put(1L, new DatabaseFile(MIB, MIB, QUOTA));
    List<String> problems = bench.etcds.problems;
    bench.etcds.problems = List.of();
    keeper.maintain();
    bench.etcds.files.put(1L, file);
    bench.etcds.problems = problems;
    return keeper;
  }

  private List<Long> defragmented() {
    keeper().maintain();
    return bench.etcds.defragmented;
  }

  @Test
  void defragmentsInsideTheWindow() {
    bench.maintenanceWindow = "23:00-01:00";
    assertEquals(List.of(1L), defragmented());
  }

  @Test
  void outsideTheWindowOnlyAnAlmostFullDatabaseIsDefragmented() {
    bench.maintenanceWindow = "02:00-04:00";
    assertEquals(List.of(), defragmented());

    bench.etcds.files.put(1L, new DatabaseFile(QUOTA / 10 * 9, 100 * MIB, QUOTA));
    assertEquals(List.of(1L), defragmented());
  }

  @Test
  void anAlmostFullMemberDoesNotWaitForOneThatWaitsForTheWindow() {
    bench.maintenanceWindow = "02:00-04:00";
    leads(1);
    bench.etcds.files.put(1L, new DatabaseFile(QUOTA / 10 * 9, 100 * MIB, QUOTA));
    bench.etcds.files.put(3L, HOLLOW);
    SpaceMaintenance keeper = keeper();

    keeper.maintain();
    bench.scheduler.pass(Duration.ofSeconds(11));
    keeper.maintain();

    assertEquals(List.of(1L), bench.etcds.defragmented);
  }

  @Test
  void defragmentsTheOwnMemberUnderTheLock() {
    bench.etcds.files.put(3L, HOLLOW);

    assertEquals(List.of(1L), defragmented());
    assertEquals(1, bench.lock.claims.size());
  }

  @Test
  void aMemberThatArrivesWithAHollowFileWaitsForTheNextOneToBeReplaced() {
    SpaceMaintenance keeper = bench.spaceKeeper();
    keeper.maintain();
    bench.scheduler.pass(Duration.ofMinutes(9));
    keeper.maintain();
    assertEquals(List.of(), bench.etcds.defragmented);

    bench.scheduler.pass(Duration.ofMinutes(2));
    keeper.maintain();
    assertEquals(List.of(1L), bench.etcds.defragmented);
  }

  @Test
  void aMemberThatArrivesWithAFullDatabaseDoesNotWait() {
    bench.etcds.problems = FULL;
    bench.spaceKeeper().maintain();
    assertEquals(List.of(1L), bench.etcds.defragmented);
  }

  @Test
  void aMachineThatIsAboutToGoDefragmentsOnlyAFullDatabase() {
    bench.notice = MachineNotice.TERMINATION;
    assertEquals(List.of(), defragmented());

    bench.etcds.problems = FULL;
    assertEquals(List.of(1L), defragmented());
  }

  @Test
  void doesNothingWhileAnotherChangeIsInProgress() {
    bench.lock.claim = Optional.of("'defrag' on n2");

    assertEquals(List.of(), defragmented());
  }

  @Test
  void doesNothingUnlessAllMembersAreHealthyVoters() {
    bench.etcds.blocked = Set.of(3L);
    assertEquals(List.of(), defragmented(), "another is being defragmented");

    bench.etcds.blocked = Set.of();
    bench.etcds.answering = Set.of(1L, 2L);
    assertEquals(List.of(), defragmented(), "one is down");

    bench.etcds.answering = Set.of(1L, 2L, 3L);
    Member three = voter(3);
    bench.etcds.reading =
        Optional.of(
            cluster(
                voter(2),
                voter(1),
                new Member(3, "n3", three.peerUrls(), three.clientUrls(), true)));
    assertEquals(List.of(), defragmented(), "one is a learner");
  }

  @Test
  void respectsTheOperator() {
    bench.defragmenting = false;
    assertEquals(List.of(), defragmented());

    bench.defragmenting = true;
    bench.state = bench.state.withStance(Stance.PAUSED);
    assertEquals(List.of(), defragmented());
  }

  @Test
  void theLeaderIsLastButDoesNotWaitForever() {
    leads(1);
    bench.etcds.files.put(3L, HOLLOW);
    SpaceMaintenance keeper = keeper();

    keeper.maintain();
    assertEquals(List.of(), bench.etcds.defragmented);

    bench.scheduler.pass(Duration.ofMinutes(11));
    keeper.maintain();
    assertEquals(List.of(1L), bench.etcds.defragmented);
  }

  @Test
  void theLeaderWaitsAsLongAsTheOthersGetOn() {
    leads(1);
    bench.etcds.files.put(2L, HOLLOW);
    bench.etcds.files.put(3L, HOLLOW);
    SpaceMaintenance keeper = keeper();
    keeper.maintain();

    bench.scheduler.pass(Duration.ofMinutes(11));
    bench.etcds.files.remove(2L);
    keeper.maintain();
    assertEquals(List.of(), bench.etcds.defragmented);

    bench.etcds.files.remove(3L);
    keeper.maintain();
    assertEquals(List.of(1L), bench.etcds.defragmented);
    assertEquals(List.of(2L), bench.etcds.led);
  }

  @Test
  void theOnlyMemberSaysBeforehandWhatThePauseCosts() {
    bench.maintenanceWindow = "23:00-01:00";
    bench.etcds.reading = Optional.of(cluster(voter(1)));
    SpaceMaintenance keeper = keeper();

    keeper.maintain();
    assertEquals(List.of(), bench.etcds.defragmented);
    assertTrue(keeper.plan().get(0).contains("no client is served for about 4 s"));

    bench.scheduler.pass(Duration.ofSeconds(15));
    keeper.maintain();
    keeper.maintain();
    assertEquals(List.of(1L), bench.etcds.defragmented);
    assertEquals(List.of(), keeper.plan());
  }

  @Test
  void theOnlyMemberIsStoppedOnlyJustBeforeItsQuota() {
    bench.etcds.reading = Optional.of(cluster(voter(1)));
    bench.etcds.files.put(1L, new DatabaseFile(QUOTA / 100 * 94, 100 * MIB, QUOTA));
    SpaceMaintenance keeper = keeper();
    keeper.maintain();
    bench.scheduler.pass(Duration.ofHours(1));
    keeper.maintain();
    assertEquals(List.of(), bench.etcds.defragmented);
    assertTrue(keeper.plan().get(0).contains("before it has 95 % of its quota"));

    bench.etcds.files.put(1L, new DatabaseFile(QUOTA / 100 * 96, 100 * MIB, QUOTA));
    keeper.maintain();
    assertEquals(List.of(1L), bench.etcds.defragmented);
  }

  @Test
  void aWindowOverridesAShortLease() {
    bench.etcds.leases.put(7L, Duration.ofSeconds(12));
    bench.maintenanceWindow = "23:00-01:00";
    assertEquals(List.of(1L), defragmented());
  }

  @Test
  void aMemberRisksAShortLeaseOnlyNearItsQuota() {
    bench.etcds.leases.put(7L, Duration.ofSeconds(12));
    SpaceMaintenance keeper = keeper();
    keeper.maintain();
    bench.scheduler.pass(Duration.ofHours(1));
    keeper.maintain();

    assertEquals(List.of(), bench.etcds.defragmented);
    assertTrue(keeper.plan().get(0).contains("could lose its lease of 12 s"));

    bench.etcds.files.put(1L, new DatabaseFile(1900 * MIB, 100 * MIB, QUOTA));
    keeper.maintain();
    assertEquals(List.of(1L), bench.etcds.defragmented);
  }

  @Test
  void warnsOfAFullDiskAndGoesOnWhenThereIsSpace() {
    bench.binaryManager.space = false;
    SpaceMaintenance keeper = keeper();

    keeper.maintain();
    assertEquals(
        List.of("etcd's database should be defragmented: no room for a copy"), keeper.warnings());
    assertEquals(List.of(), bench.stops);

    bench.binaryManager.space = true;
    keeper.maintain();
    assertEquals(List.of(1L), bench.etcds.defragmented);
    assertEquals(List.of(), keeper.warnings());
  }

  @Test
  void aFullDatabaseHasNoSpaceForTheLock() {
    bench.lock.full = true;
    bench.etcds.problems = FULL;

    assertEquals(List.of(1L), defragmented());
  }

  @Test
  void twoVotersAreDefragmentedOnlyWhenTheyAreFull() {
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2)));
    SpaceMaintenance keeper = keeper();
    keeper.maintain();
    bench.scheduler.pass(Duration.ofMinutes(1));
    keeper.maintain();
    assertEquals(List.of(), bench.etcds.defragmented);

    bench.etcds.problems = FULL;
    keeper.maintain();
    assertEquals(List.of(1L), bench.etcds.online);
    assertEquals(List.of(2L), bench.etcds.led);
    assertEquals(List.of(), bench.stops);
  }

  @Test
  void aFullDatabaseDoesNotWaitForAMissingMember() {
    leads(1);
    bench.etcds.answering = Set.of(1L, 2L);
    bench.etcds.blocked = Set.of(3L);
    bench.etcds.problems = FULL;

    assertEquals(List.of(1L), defragmented());
    assertEquals(List.of(), bench.stops);
    keeper().maintain();
    assertEquals(1, bench.etcds.accepted);
  }

  @Test
  void doesNotRepeatWhatGainsNothing() {
    SpaceMaintenance keeper = keeper();
    keeper.maintain();
    bench.etcds.files.put(1L, HOLLOW);

    bench.scheduler.pass(Duration.ofHours(23));
    keeper.maintain();
    assertEquals(List.of(1L), bench.etcds.defragmented);

    bench.scheduler.pass(Duration.ofHours(2));
    keeper.maintain();
    assertEquals(List.of(1L, 1L), bench.etcds.defragmented);
  }

  @Test
  void aRestoredDatabaseDoesNotWaitForThePauseOfThePreviousOne() {
    SpaceMaintenance keeper = keeper();
    keeper.maintain();

    bench.etcds.clusterId++;
    bench.etcds.problems = FULL;
    bench.etcds.files.put(1L, new DatabaseFile(2 * QUOTA, 100 * MIB, QUOTA));
    keeper.maintain();

    assertEquals(List.of(1L, 1L), bench.etcds.defragmented);
  }

  @Test
  void blamesNoQuotaForItsOwnAlarmOrForAFileThatWasFullAgain() {
    leads(1);
    bench.defragmenting = false;
    SpaceMaintenance keeper = keeper();
    for (int look = 0; look < 2; look++) {
      bench.etcds.problems = List.of("memberID:1 alarm:NOSPACE ");
      keeper.maintain();
    }
    assertEquals(List.of(), keeper.warnings());

    for (long size : List.of(QUOTA, 100 * MIB)) {
      bench.etcds.problems = FULL;
      bench.etcds.files.put(1L, new DatabaseFile(size, 100 * MIB, QUOTA));
      keeper.maintain();
    }
    assertEquals(List.of(), keeper.warnings());
  }

  @Test
  void triesAgainSoonAfterABackup() {
    SpaceMaintenance keeper = keeper();
    bench.etcds.backedUp = true;
    keeper.maintain();
    bench.etcds.backedUp = false;

    keeper.maintain();

    assertEquals(List.of(1L), bench.etcds.defragmented);
  }

  @Test
  void theLeadersNodeLiftsTheAlarmOnceAllHaveSpace() {
    leads(1);
    bench.etcds.problems = FULL;
    bench.etcds.files.put(1L, new DatabaseFile(100 * MIB, 100 * MIB, QUOTA));
    bench.etcds.files.put(2L, new DatabaseFile(QUOTA, QUOTA, QUOTA));
    SpaceMaintenance keeper = keeper();

    keeper.maintain();
    bench.etcds.problems = FULL;
    keeper.maintain();
    assertEquals(1, bench.etcds.accepted, "member 2 has no room, and counts it once a minute");

    bench.etcds.files.remove(2L);
    leads(3);
    keeper.maintain();
    assertEquals(1, bench.etcds.accepted, "another node leads");

    leads(1);
    keeper.maintain();
    assertEquals(2, bench.etcds.accepted);
  }

  @Test
  void namesTheMemberWithALowerQuotaWhenTheAlarmReturns() {
    leads(1);
    bench.etcds.problems = FULL;
    bench.etcds.files.put(1L, new DatabaseFile(100 * MIB, 100 * MIB, QUOTA));
    SpaceMaintenance keeper = keeper();
    keeper.maintain();
    assertEquals(List.of(), keeper.warnings());

    bench.scheduler.pass(Duration.ofSeconds(15));
    bench.etcds.problems = FULL;
    keeper.maintain();

    assertEquals(2, bench.etcds.accepted);
    String warning = keeper.warnings().get(0);
    assertTrue(warning.contains("n2 has a lower quota-backend-bytes"), warning);
    bench.scheduler.pass(Duration.ofMinutes(6));
    assertEquals(List.of(), keeper.warnings());
  }

  @Test
  void predictsWhenTheQuotaIsReached() {
    SpaceMaintenance keeper = bench.spaceKeeper();
    for (int hour = 0; hour <= 4; hour++) {
      bench.etcds.files.put(1L, new DatabaseFile(QUOTA, (1000 + 20 * hour) * MIB, QUOTA));
      keeper.maintain();
      bench.scheduler.pass(Duration.ofHours(1));
    }

    // 968 MiB are left, at 20 MiB an hour.
    assertEquals("1970-01-03T00:24:00Z", keeper.view().orElseThrow().fullTime());
    String warning = keeper.warnings().get(0);
    assertTrue(warning.startsWith("etcd's database will be full on 1970-01-03 at"), warning);
    assertTrue(warning.contains("uses 53 % of its quota"), warning);
  }

  @Test
  void warnsOfADatabaseThatIsNearlyFull() {
    SpaceMaintenance keeper = bench.spaceKeeper();
    bench.etcds.files.put(1L, new DatabaseFile(QUOTA, 1700 * MIB, QUOTA));
    keeper.maintain();

    String warning = keeper.warnings().get(0);
    assertTrue(warning.startsWith("etcd's database uses 83 % of its quota"), warning);
  }
}
