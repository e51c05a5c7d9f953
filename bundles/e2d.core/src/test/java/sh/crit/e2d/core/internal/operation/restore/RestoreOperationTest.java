package sh.crit.e2d.core.internal.operation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.Operation.Kind;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.snapshot.BackupProblems;

/** The conditions for restoring a backup over a running cluster, and what is saved then. */
class RestoreOperationTest {
  private static final Duration LATELY = Duration.ofSeconds(1);

  private static final String ELSEWHERE = "http://10.0.0.2:2380";
  private static final InPlaceRestoreRecord ACCEPTED =
      new InPlaceRestoreRecord("m", ELSEWHERE, 0xc1, List.of(ELSEWHERE), "b7", false);

  private final OperationBench bench = new OperationBench();

  RestoreOperationTest() {
    bench.onDisk = Observations.intact(false);
    bench.running = true;
    bench.state = bench.state.withName("n1");
    bench.preChangeBackup.configured = true;
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2), voter(3)));
    bench.etcds.answering = Set.of(1L, 2L, 3L);
  }

  private void othersAreSeen() {
    bench.reachable("n2", 2, LATELY, true, member(2));
    bench.reachable("n3", 3, LATELY, true, member(3));
  }

  private static DataDescriptor member(long id) {
    return new DataDescriptor(
        DataDescriptor.State.INTACT, 0xc1, id, "", 4, 3, 95, 40, List.of(), "");
  }

  private String refusal() {
    E2dException e =
        assertThrows(E2dException.class, () -> bench.operation(Kind.RESTORE, "b7", true));
    assertEquals(ErrorCode.PRECONDITION_FAILED, e.code());
    assertEquals(Optional.empty(), bench.state.inPlaceRestore(), "no restore is offered");
    assertFalse(bench.backups.done.contains("prove b7"), "nothing is read");
    return e.getMessage();
  }

  @Test
  void thePlanTellsOfABackupThatIsLargerThanTheQuota() throws Exception {
    othersAreSeen();
    assertFalse(bench.plan(Kind.RESTORE, "b7").toString().contains("quota"));

    bench.etcds.files.put(1L, new DatabaseFile(1000, 1000, 4000));
    String plan = bench.plan(Kind.RESTORE, "b7").toString();
    assertTrue(plan.contains("the backup has 4.0 KiB, and the quota is 3.9 KiB"), plan);
  }

  @Test
  void thePlanGoesByAQuotaThatWaitsForARestart() throws Exception {
    othersAreSeen();
    bench.binaryManager.difference =
        new BinaryManager.Difference(List.of("with --quota-backend-bytes=4000"), List.of());
    assertTrue(bench.plan(Kind.RESTORE, "b7").toString().contains("the quota is 3.9 KiB"));
  }

  @Test
  void theFlagsNeedNotSuitTheEarlierEtcdOfTheBackup() throws Exception {
    othersAreSeen();
    bench.backups.etcdVersion = "3.4.37";
    bench.binaryManager.refusing = List.of("3.4.37");
    String plan = bench.plan(Kind.RESTORE, "b7").toString();
    assertTrue(plan.contains("keeps its version 3.5, although the backup is from 3.4"), plan);
  }

  @Test
  void makesAPlanAlthoughItsOwnEtcdCannotTellTheQuota() throws Exception {
    othersAreSeen();
    bench.running = false;
    bench.etcds.answering = Set.of(2L, 3L);

    String plan = bench.plan(Kind.RESTORE, "b7").toString();
    assertTrue(plan.contains("the cluster is restored from backup b7"), plan);
  }

  @Test
  void refusesBesideANodeOlderThanThePreviousRelease() {
    bench.seenOwner = Optional.empty();
    othersAreSeen();

    assertTrue(refusal().contains("upgrade all nodes to 1.1.0 first"));
  }

  /** A paused node would not stop its etcd for a restore. */
  @Test
  void requiresAllMembersToBeActive() {
    bench.reachable("n2", 2, LATELY, true, member(2));
    bench.reachable("n3", 3, LATELY, true, member(3), Optional.of(Stance.PAUSED));
    assertTrue(refusal().contains("node n3 is paused; e2d resume there first"));

    bench.sightings.clear();
    bench.reachable("n2", 2, LATELY, true, member(2), Optional.of(Stance.LEFT));
    bench.reachable("n3", 3, LATELY, true, member(3));
    assertTrue(refusal().contains("node n2 is leaving, or has left; e2d resume there first"));

    bench.sightings.clear();
    othersAreSeen();
    bench.state = bench.state.withStance(Stance.PAUSED);
    assertTrue(refusal().contains("this node is paused; e2d resume first"));
  }

  @Test
  void aNodeWithoutDataTakesAPlainBackupByOperation() throws Exception {
    OperationBench lost = new OperationBench();
    lost.preChangeBackup.configured = true;
    lost.backups.withheld = Optional.of("b7");
    assertThrows(E2dException.class, () -> lost.plan(Kind.RESTORE, "b6"));
    String plan = lost.plan(Kind.RESTORE, "b7").toString();
    assertTrue(plan.contains("not encrypted") && plan.contains("no backup is taken first"), plan);
    assertFalse(lost.backups.done.contains("release b7"), "a plan changes nothing");

    lost.operation(Kind.RESTORE, "b7");

    assertTrue(lost.backups.done.contains("release b7"));
    assertEquals(Optional.empty(), lost.state.inPlaceRestore());
  }

  @Test
  void aWaitingNodeTakesTheLastRevisionThatWorksByOperation() throws Exception {
    OperationBench lost = new OperationBench();
    lost.preChangeBackup.configured = true;
    lost.backups.withheld = Optional.of("b7@12");
    for (String other : List.of("b7@13", "b6@11")) {
      E2dException refused = assertThrows(E2dException.class, () -> lost.plan(Kind.RESTORE, other));
      assertTrue(refused.getMessage().endsWith("e2d restore b7@12"), refused.getMessage());
    }
    String plan = lost.plan(Kind.RESTORE, "b7@11").toString();
    assertTrue(plan.contains("after revision 11 is lost (the store reaches revision 17)"), plan);
    assertFalse(lost.backups.done.contains("release b7@11"), "a plan changes nothing");

    lost.operation(Kind.RESTORE, "b7@12");

    assertTrue(lost.backups.done.contains("release b7@12"));
  }

  @Test
  void aNodeThatHasDoubtsTakesAnyStateByOperation() throws Exception {
    OperationBench lost = new OperationBench();
    lost.preChangeBackup.configured = true;
    BackupState.Offer newest = new BackupState.Offer("b7@20", 20, 1, 1, 1, 0, true, 0);
    lost.backups.choice = Optional.of(new BackupState.Choice(newest, "choose", true, false));
    lost.backups.withheld = Optional.of("b7@20");
    lost.backups.problem = "has former users";

    String all = lost.plan(Kind.RESTORE, "b7@20").toString();
    assertTrue(all.contains("b7@20: has former users") && !all.contains("is lost"), all);
    String less = lost.plan(Kind.RESTORE, "b6@11").toString();
    assertTrue(less.contains("the writes that only b7@20 has are lost"), less);
    assertFalse(lost.backups.done.toString().contains("release"), "a plan changes nothing");

    lost.operation(Kind.RESTORE, "b6@11");

    assertTrue(lost.backups.done.contains("release b6@11"));
  }

  @Test
  void aPlainBackupIsOnlyReadAfterAPlanThatSaidSo() throws Exception {
    othersAreSeen();

    bench.backups.problem = "failed its test; it also " + BackupProblems.NOT_ENCRYPTED;

    assertTrue(bench.plan(Kind.RESTORE, "b7").toString().contains("is not encrypted"));
    bench.operation(Kind.RESTORE, "b7", true);

    assertTrue(bench.backups.done.toString().contains("release b7, prove b7"));
  }

  /** A node whose etcd has just started knows its data only from etcd's first answer. */
  @Test
  void waitsForTheFirstAnswerOfItsEtcd() throws Exception {
    othersAreSeen();
    bench.onDisk = DataDescriptor.absent();
    bench.etcds.answering = Set.of(2L, 3L);
    assertTrue(refusal().contains("could not be read (no answer); try again later"));

    bench.sightings.clear();
    othersAreSeen();
    bench.duringPause(() -> bench.etcds.answering = Set.of(1L, 2L, 3L));
    bench.operation(Kind.RESTORE, "b7", true);

    assertEquals("b7", bench.state.inPlaceRestore().orElseThrow().backup());
  }

  @Test
  void onPlainGossipTheLockStaysAsProofOfTheOperation() throws Exception {
    othersAreSeen();
    bench.securedGossip = false;

    assertTrue(bench.plan(Kind.RESTORE, "b7").toString().contains("gossip is not secured"));
    bench.operation(Kind.RESTORE, "b7", true);

    assertTrue(bench.lock.claim.orElseThrow().startsWith("'restore b7' on n1"));
  }

  private boolean believesTheOperation() {
    return bench.observed().peers().sightings().get(0).info().rewind().isPresent();
  }

  @Test
  void onPlainGossipAnOperationCountsOnlyWithItsLock() {
    bench.reachable("n2", 2, LATELY, true, member(2), ACCEPTED);
    assertTrue(believesTheOperation());

    bench.securedGossip = false;
    assertFalse(believesTheOperation());
    bench.lock.claim = Optional.of("'restore b77' on n2 since today");
    assertFalse(believesTheOperation());
    bench.lock.claim = Optional.of("'restore b7' on n2 since today");
    assertTrue(believesTheOperation());
  }

  @Test
  void withoutALockOnlyAnOpenOrFencedClusterObeysPlainGossip() {
    bench.reachable("n2", 2, LATELY, true, member(2), ACCEPTED);
    bench.securedGossip = false;
    bench.etcds.problems = List.of("etcdserver: no leader");
    assertFalse(believesTheOperation());
    bench.etcds.problems = List.of("memberID:2 alarm:NOSPACE");
    assertTrue(believesTheOperation());

    useTls();
    assertFalse(believesTheOperation());
    String fence = Long.toUnsignedString(EtcdStandby.FENCE_MARK | 7);
    bench.etcds.problems = List.of("memberID:" + fence + " alarm:CORRUPT");
    assertTrue(believesTheOperation());
  }

  private void useTls() {
    bench.scheme = "https:";
    bench.etcds.secured = Set.of(1L, 2L, 3L);
  }

  @Test
  void anOperationThatTheOthersCouldNotCheckIsRefused() {
    othersAreSeen();
    bench.securedGossip = false;
    bench.lock.full = true;

    E2dException e =
        assertThrows(E2dException.class, () -> bench.operation(Kind.RESTORE, "b7", true));

    assertTrue(
        e.getMessage().contains("the other nodes cannot verify this command"), e.getMessage());
    assertEquals(Optional.empty(), bench.state.inPlaceRestore());
  }

  @Test
  void ignoresNodesThatAreNotMembers() throws Exception {
    othersAreSeen();
    bench.reachable("n9", 9, LATELY, false, DataDescriptor.absent(), Optional.of(Stance.LEFT));

    bench.operation(Kind.RESTORE, "b7", true);

    assertEquals("b7", bench.state.inPlaceRestore().orElseThrow().backup());
  }

  @Test
  void savesTheOfferAfterVerifyingTheBackup() throws Exception {
    othersAreSeen();

    bench.operation(Kind.RESTORE, "b7", true);

    InPlaceRestoreRecord offer = bench.state.inPlaceRestore().orElseThrow();
    assertEquals("b7", offer.backup());
    assertFalse(offer.decided());
    assertEquals(0xc1, offer.clusterId());
    assertEquals(Observations.PEER_URL, offer.initiator());
    assertEquals(
        List.of("http://10.0.0.1:2380", "http://10.0.0.2:2380", "http://10.0.0.3:2380"),
        offer.members());
    assertTrue(bench.backups.done.contains("prove b7"));
    assertTrue(bench.running, "it serves until the others are ready");
    assertEquals(List.of("'restore b7' on n1 since 1970-01-01T00:00:00Z"), bench.lock.claims);
  }

  @Test
  void planNamesWhatIsLost() throws Exception {
    othersAreSeen();

    String plan = String.join("\n", bench.plan(Kind.RESTORE, "b7", true).effects());

    assertTrue(
        plan.contains("everything written after revision 17 is lost (the cluster is at 40 now"),
        plan);
    assertEquals(Optional.empty(), bench.state.inPlaceRestore());
  }

  @Test
  void damagedBackupStopsNoEtcd() {
    othersAreSeen();
    bench.backups.unproven =
        Optional.of(new E2dException(ErrorCode.SNAPSHOT_DAMAGED, "core", "b7", "it is cut off"));

    assertThrows(E2dException.class, () -> bench.operation(Kind.RESTORE, "b7", true));

    assertEquals(Optional.empty(), bench.state.inPlaceRestore());
    assertTrue(bench.running);
  }

  /** Each member has its own store, key and disk, and the cluster stays down without it. */
  @Test
  void memberThatCouldNotRestoreStopsNoEtcd() {
    othersAreSeen();
    bench.reachable("n9", 9, LATELY, false, DataDescriptor.absent());
    bench.backups.unready =
        Optional.of(new E2dException(ErrorCode.PRECONDITION_FAILED, "core", "n3", "n3: no room"));

    E2dException e =
        assertThrows(E2dException.class, () -> bench.operation(Kind.RESTORE, "b7", true));

    assertEquals("n3: no room", e.getMessage());
    assertTrue(bench.backups.done.contains("ask n2, n3"), bench.backups.done::toString);
    assertEquals(Optional.empty(), bench.state.inPlaceRestore());
    assertTrue(bench.running);
  }

  @Test
  void requiresAllMembers() {
    bench.reachable("n2", 2, LATELY, true, member(2));
    String refused = refusal();
    assertTrue(refused.startsWith("n3") || refused.contains(" n3"), refused);

    othersAreSeen();
    bench.etcds.answering = Set.of(1L, 3L);
    refused = refusal();
    assertTrue(refused.contains("n2") && refused.contains("not answering"), refused);

    bench.etcds.answering = Set.of(1L, 2L, 3L);
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2)));
    assertTrue(refusal().contains("needs all 3 to be voters"), refused);
  }

  @Test
  void refusesWithoutBackups() {
    othersAreSeen();
    bench.preChangeBackup.configured = false;

    assertTrue(refusal().contains("snapshot.file is not set"));
  }

  @Test
  void refusesWhileARestoreIsInProgress() throws Exception {
    othersAreSeen();
    bench.operation(Kind.RESTORE, "b7", true);

    E2dException e =
        assertThrows(E2dException.class, () -> bench.operation(Kind.RESTORE, "b8", true));

    assertTrue(
        e.getMessage().contains("a restore of the cluster is already in progress"), e.getMessage());
    assertEquals("b7", bench.state.inPlaceRestore().orElseThrow().backup());
  }

  @Test
  void resumeWithdrawsAnUndecidedRestoreAfterConfirmation() throws Exception {
    bench.state = bench.state.withInPlaceRestore(Optional.of(ACCEPTED));

    OperationView plan = bench.plan(Kind.RESUME, "", false);
    assertEquals(Optional.of(ACCEPTED), bench.state.inPlaceRestore());
    assertTrue(plan.effects().get(0).contains("must be permanently lost"), plan.toString());
    bench.operation(Kind.RESUME, "", false);

    assertEquals(Optional.empty(), bench.state.inPlaceRestore());
  }

  @Test
  void resumeAfterAPauseKeepsTheRestore() throws Exception {
    bench.state = bench.state.withInPlaceRestore(Optional.of(ACCEPTED)).withStance(Stance.PAUSED);

    assertTrue(
        bench
            .operation(Kind.RESUME, "")
            .effects()
            .get(0)
            .contains("participates in a pending restore"));

    assertEquals(Optional.of(ACCEPTED), bench.state.inPlaceRestore());
    assertEquals(Stance.ACTIVE, bench.state.stance());
  }

  @Test
  void resumeKeepsARestoreAcceptedAfterThePlan() throws Exception {
    bench.state = bench.state.withInPlaceRestore(Optional.of(ACCEPTED));
    OperationView plan = bench.plan(Kind.RESUME, "", false);
    InPlaceRestoreRecord other =
        new InPlaceRestoreRecord("n", ELSEWHERE, 0xc1, List.of(ELSEWHERE), "b8", false);
    bench.state = bench.state.withInPlaceRestore(Optional.of(other));

    assertThrows(
        E2dException.class, () -> bench.confirm(Operation.of(Kind.RESUME, "", plan.planId())));

    assertEquals(Optional.of(other), bench.state.inPlaceRestore());
  }

  @Test
  void resumeKeepsTheRestoreWhileItsInitiatorIsPresent() throws Exception {
    bench.state = bench.state.withInPlaceRestore(Optional.of(ACCEPTED));
    bench.reachable("n2", 2, LATELY, true, member(2), ACCEPTED);

    String done = bench.operation(Kind.RESUME, "").effects().get(0);

    assertEquals(Optional.of(ACCEPTED), bench.state.inPlaceRestore());
    assertTrue(done.contains("participates in a pending restore"), done);
  }
}
