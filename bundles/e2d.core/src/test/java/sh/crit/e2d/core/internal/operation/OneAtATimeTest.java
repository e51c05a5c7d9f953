package sh.crit.e2d.core.internal.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.operation.Operation.Kind;

/**
 * Operations that change the cluster are carried out one after the other, on whichever node they
 * are given.
 */
class OneAtATimeTest {
  private static final String OTHER = "'remove n2' on n3 since 2026-01-02T03:04:05Z";

  private final OperationBench bench = new OperationBench();

  OneAtATimeTest() {
    bench.onDisk = Observations.intact(false);
    bench.reachable("n2", 2, Duration.ofSeconds(1), true, Observations.intact(false));
    bench.state = bench.state.withName("n1");
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2), voter(3)));
    bench.etcds.answering = Set.of(1L, 2L, 3L);
  }

  @Test
  void refusesWhileAnotherChangeIsInProgress() {
    bench.lock.claim = Optional.of(OTHER);

    Map.of(Kind.REMOVE, "n3", Kind.LEAVE, "", Kind.MOVE_LEADER, "n2")
        .forEach((kind, subject) -> {
          E2dException e = assertThrows(E2dException.class, () -> bench.operation(kind, subject));

          assertEquals(ErrorCode.REFUSED_FOR_NOW, e.code());
          assertTrue(e.getMessage().contains(OTHER + "; nothing was changed"), e.getMessage());
        });
    assertEquals(List.of(), bench.etcds.removed);
    assertEquals(Stance.ACTIVE, bench.state.stance());
  }

  @Test
  void operationsAboutThisNodeNeedNoLock() throws Exception {
    bench.lock.claim = Optional.of(OTHER);

    bench.operation(Kind.PAUSE, "");
    bench.operation(Kind.RESUME, "");
    bench.plan(Kind.REMOVE, "n3");

    assertEquals(Stance.ACTIVE, bench.state.stance());
  }

  @Test
  void takesTheLockInTheNodesNameAndReleasesIt() throws Exception {
    bench.operation(Kind.REMOVE, "n3");

    assertEquals(List.of("'remove n3' on n1 since 1970-01-01T00:00:00Z"), bench.lock.claims);
    assertEquals(Optional.empty(), bench.lock.claim);
    assertEquals(List.of(3L), bench.etcds.removed);
  }

  @Test
  void releasesTheLockAfterAFailure() {
    bench.etcds.meanwhile = Optional.of(cluster(voter(1), voter(3)));

    assertThrows(E2dException.class, () -> bench.operation(Kind.REMOVE, "n3"));

    assertEquals(1, bench.lock.claims.size());
    assertEquals(Optional.empty(), bench.lock.claim);
  }

  @Test
  void renewsTheLockForEachAttempt() throws Exception {
    bench.etcds.meanwhile = bench.etcds.reading;

    bench.operation(Kind.REMOVE, "n3");

    assertEquals(2, bench.lock.renewals);
  }

  @Test
  void stopsAfterLosingTheLock() {
    bench.lock.slips = true;

    E2dException e = assertThrows(E2dException.class, () -> bench.operation(Kind.REMOVE, "n3"));

    assertEquals(ErrorCode.PRECONDITION_FAILED, e.code());
    assertEquals(List.of(), bench.etcds.removed);
  }

  @Test
  void fullDatabaseDoesNotPreventOperations() throws Exception {
    bench.lock.full = true;

    bench.operation(Kind.REMOVE, "n3");

    assertEquals(List.of(3L), bench.etcds.removed);
  }
}
