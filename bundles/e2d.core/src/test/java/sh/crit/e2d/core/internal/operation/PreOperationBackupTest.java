package sh.crit.e2d.core.internal.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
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
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.operation.Operation.Kind;

/** Operations that cannot be undone start with a backup, unless the operator opts out. */
class PreOperationBackupTest {
  private static final String ANNOUNCED = "a backup is taken first; if that fails, nothing is done";

  private final OperationBench bench = new OperationBench();

  PreOperationBackupTest() {
    bench.preChangeBackup.configured = true;
    bench.onDisk = Observations.intact(false);
    bench.reachable("n2", 2, Duration.ofSeconds(1), true, Observations.intact(false));
    bench.etcds.reading = Optional.of(cluster(voter(2), voter(1), voter(3)));
    bench.etcds.answering = Set.of(1L, 2L, 3L);
  }

  private void storeFails() {
    bench.preChangeBackup.failure =
        Optional.of(
            new E2dException(ErrorCode.STORAGE_UNUSABLE, "test", "s3://b", "s3://b: forbidden"));
  }

  private E2dException refusal(Kind kind, String subject) {
    E2dException e = assertThrows(E2dException.class, () -> bench.operation(kind, subject));
    assertEquals(List.of(), bench.etcds.removed);
    assertEquals(Stance.ACTIVE, bench.state.stance());
    return e;
  }

  @Test
  void removalFollowsItsBackup() throws Exception {
    bench.preChangeBackup.meanwhile = () -> assertEquals(List.of(), bench.etcds.removed);

    List<String> done = bench.operation(Kind.REMOVE, "n3").effects();

    assertEquals(List.of(3L), bench.etcds.removed);
    assertEquals(1, bench.preChangeBackup.made, "a plan alone makes no backup");
    assertEquals(List.of("revision 40 was saved in backup b1", "member n3 was removed"), done);
    assertEquals(List.of("backup b1 is stored; reading it back"), bench.progress);
  }

  @Test
  void withoutABackupThePlanDiffers() throws Exception {
    var careful = bench.plan(Kind.REMOVE, "n3", false);
    var hurried = bench.plan(Kind.REMOVE, "n3", true);

    assertTrue(careful.effects().contains(ANNOUNCED), careful.toString());
    assertTrue(hurried.effects().contains("no backup is taken first"), hurried.toString());
    assertNotEquals(careful.planId(), hurried.planId());
    assertEquals(0, bench.preChangeBackup.made);
  }

  @Test
  void refusesTheOperationIfTheBackupFails() {
    storeFails();
    bench.running = true;

    for (Kind kind : List.of(Kind.REMOVE, Kind.LEAVE, Kind.DEFRAG)) {
      E2dException e = refusal(kind, kind == Kind.REMOVE ? "n3" : "");
      assertEquals(ErrorCode.STORAGE_UNUSABLE, e.code());
      assertEquals(
          "refused: the backup before this command failed: s3://b: forbidden;"
              + " nothing was changed. Use --without-backup to continue without one",
          e.getMessage());
    }
  }

  @Test
  void operatorMayOptOut() throws Exception {
    storeFails();

    List<String> done = bench.operation(Kind.REMOVE, "n3", true).effects();

    assertEquals(List.of("member n3 was removed"), done);
    assertEquals(0, bench.preChangeBackup.made);
  }

  @Test
  void doesNotMentionBackupsIfNoneAreConfigured() throws Exception {
    bench.preChangeBackup.configured = false;

    assertFalse(String.join("", bench.plan(Kind.REMOVE, "n3")).contains("backup"));
    bench.operation(Kind.LEAVE, "");

    assertEquals(0, bench.preChangeBackup.made);
    assertEquals(Stance.LEFT, bench.state.stance());
  }

  @Test
  void checksThePlanAgainAfterTheBackup() {
    bench.preChangeBackup.meanwhile =
        () -> {
          bench.etcds.reading = Optional.of(cluster(voter(2), voter(1), voter(3), voter(4)));
          bench.etcds.answering = Set.of(1L, 2L, 3L, 4L);
        };

    E2dException e = refusal(Kind.REMOVE, "n3");

    assertEquals(ErrorCode.PRECONDITION_FAILED, e.code());
    assertTrue(e.getMessage().contains("while the backup was being taken"), e.getMessage());
  }

  @Test
  void skipsAnOperationThatBecameImpossible() {
    bench.preChangeBackup.meanwhile = () -> bench.etcds.answering = Set.of(1L);

    assertTrue(refusal(Kind.REMOVE, "n3").getMessage().contains("too few for a quorum"));
  }

  /** A follower may be a moment behind what the cluster has acknowledged. */
  @Test
  void retriesABackupThatLacksTheLastWrites() throws Exception {
    bench.preChangeBackup.revision = 37;

    List<String> done = bench.operation(Kind.REMOVE, "n3").effects();

    assertEquals("revision 40 was saved in backup b4", done.get(0));
  }

  @Test
  void refusesABackupOfAnEtcdThatStaysBehind() {
    bench.preChangeBackup.revision = 7;

    String why = refusal(Kind.REMOVE, "n3").getMessage();

    assertTrue(why.contains("is at revision 16 and the cluster at 40"), why);
  }

  @Test
  void backsUpASurvivorWhileItsEtcdRuns() throws Exception {
    bench.etcds.reading = Optional.empty();
    bench.etcds.answering = Set.of(1L);
    bench.sightings.clear();
    bench.running = true;
    bench.preChangeBackup.revision = 7;

    List<String> done = bench.operation(Kind.RECOVER, "n1").effects();

    assertEquals("revision 7 was saved in backup b1", done.get(0));
    assertEquals(1, bench.launches.size());
  }

  @Test
  void noBackupWithoutARunningEtcd() throws Exception {
    bench.etcds.reading = Optional.empty();
    bench.sightings.clear();

    List<String> plan = bench.plan(Kind.RECOVER, "n1");
    bench.operation(Kind.RECOVER, "n1");

    assertTrue(
        plan.contains("no backup is taken first, because etcd does not run on this node"),
        plan.toString());
    assertEquals(0, bench.preChangeBackup.made);
    assertEquals(1, bench.launches.size());
  }

  @Test
  void harmlessOperationsNeedNoBackup() throws Exception {
    storeFails();

    bench.operation(Kind.PAUSE, "");
    bench.operation(Kind.RESUME, "");

    assertEquals(0, bench.preChangeBackup.made);
  }
}
