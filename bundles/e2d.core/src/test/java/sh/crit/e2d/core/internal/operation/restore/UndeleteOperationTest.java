package sh.crit.e2d.core.internal.operation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.operation.OperationService;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.internal.standby.StandbyOperations;

/** Which clusters take an undeletion, and what is noted of it. */
class UndeleteOperationTest {
  private static final Operation OPERATION =
      Operation.of(Operation.Kind.UNDELETE, "--namespace=shop", "");

  private final OperationBench bench = new OperationBench();
  private final List<Undeletions.Target> targets = new ArrayList<>();

  private record Role(boolean isStandby) implements StandbyOperations {
    @Override
    public PreparedOperation failover(boolean force) {
      throw new AssertionError();
    }

    @Override
    public PreparedOperation follow(String url) {
      throw new AssertionError();
    }
  }

  UndeleteOperationTest() {
    bench.onDisk = Observations.intact(false);
    bench.running = true;
    bench.preChangeBackup.configured = true;
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2), voter(3)));
    bench.etcds.answering = Set.of(1L, 2L);
  }

  private OperationService operations(boolean standby) {
    return bench.operations(
        new Role(standby),
        (operation, confirming, target, progress) -> {
          targets.add(target);
          return PreparedOperation.of("7", List.of(), () -> List.of("written"));
        });
  }

  private void assertRefused(String words, boolean standby) {
    E2dException e =
        assertThrows(
            E2dException.class, () -> operations(standby).operation(OPERATION, line -> {}));
    assertTrue(e.getMessage().contains(words), e.getMessage());
    assertEquals(List.of(), targets);
  }

  @Test
  void isConfirmedAndNotedWithoutABackup() throws E2dException {
    bench.etcds.files.put(2L, new DatabaseFile(1800, 900, 2000));
    OperationService operations = operations(false);
    OperationView plan = operations.operation(OPERATION, line -> {});
    assertFalse(plan.done());
    assertEquals(
        List.of("written"),
        operations.operation(OPERATION.confirmed(plan.planId()), line -> {}).effects());
    assertEquals("undelete «--namespace=shop»", operations.past().get(0).order());
    assertEquals(1000, targets.get(0).space());
    assertEquals(2, targets.get(0).endpoints().size());
  }

  @Test
  void clustersThatTakeNoWritesRefuse() {
    assertRefused("is a standby", true);
    bench.etcds.problems =
        List.of("memberID:" + Long.toUnsignedString(EtcdStandby.FENCE_MARK + 1) + " alarm:CORRUPT");
    assertRefused("is fenced", false);
    bench.etcds.problems = List.of("memberID:1 alarm:NOSPACE");
    assertRefused("quota", false);
    bench.etcds.reading = Optional.empty();
    assertRefused("no quorum", false);
  }
}
