package sh.crit.e2d.standby.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.standby.internal.follow.FollowedBackups;

/** The primary's changes end, and a backup goes on under the same number of the timeline. */
class RecoveredPrimaryTest {
  private final SimRegions world;
  private final SimRegion primary;
  private final SimRegion standby;
  private final SimMachine node;
  private final SimEtcd first;

  RecoveredPrimaryTest(@TempDir Path dir) throws E2dException {
    world = new SimRegions(1, dir);
    primary = new SimRegion(world, "a", "");
    primary.found();
    world.pass(2000);
    standby = new SimRegion(world, "b", primary.url());
    node = standby.machines.get(1);
    standby.restore(FollowedBackups.newest(node.parts(), primary.url()).id(), node);
    world.pass(20_000);
    first = standby.etcd;
  }

  /** Only the last of the backups since the jump stays in the store. */
  private void jump(long terms, long revisions) {
    primary.records = false;
    primary.etcd.term += terms;
    primary.etcd.revision += revisions;
    primary.store.backups.clear();
    primary.store.changes.clear();
    primary.store.backUp(primary.etcd);
    primary.records = true;
    world.pass(120_000);
  }

  private void recover() {
    primary.etcd.keys.clear();
    jump(RestoreTime.TERM_BUMP, RestoreTime.BUMP);
  }

  private String problem() {
    return node.standby().view().orElseThrow().problem();
  }

  private void assertWaits() {
    assertSame(first, standby.etcd);
    assertTrue(problem().contains("may have lost writes"), problem());
    assertTrue(problem().contains("e2d follow"), problem());
  }

  private void assertStartedOver(SimEtcd before) {
    assertNotSame(before, standby.etcd);
    assertEquals("", problem());
  }

  private void forgetTheTermAsAnEarlierRelease() {
    first.role = first.role.replaceFirst("\"sourceTerm\":\\d+,", "");
  }

  @Test
  void waitsForAnOperationAndThenHealsGapsAgain() throws E2dException {
    recover();
    assertWaits();

    var _ = node.standby().follow("").action().run();
    world.pass(30_000);
    assertStartedOver(first);

    SimEtcd second = standby.etcd;
    jump(1, 100);
    assertStartedOver(second);
  }

  @Test
  void takesOverByForceWithWhatThePrimaryHasLost() throws E2dException {
    Set<String> written = Set.copyOf(first.keys.keySet());
    recover();
    primary.machines.forEach(machine -> machine.power(false));

    List<String> done = node.standby().failover(true).action().run();

    assertTrue(standby.takesWrites(), done.toString());
    assertTrue(!written.isEmpty() && standby.etcd.keys.keySet().containsAll(written));
  }

  @Test
  void waitsAlsoIfTheRevisionHasJumpedLittle() {
    jump(RestoreTime.TERM_BUMP - 1, 1_000_000);
    assertWaits();
  }

  @Test
  void waitsIfTheBackupDoesNotTellItsTerm() {
    jump(-primary.etcd.term, RestoreTime.BUMP);
    assertWaits();
  }

  @Test
  void waitsIfAnEarlierReleaseHasBootstrappedIt() {
    forgetTheTermAsAnEarlierRelease();
    recover();
    assertWaits();
  }

  @Test
  void healsAGapIfAnEarlierReleaseHasBootstrappedItAfterARecovery() {
    forgetTheTermAsAnEarlierRelease();
    jump(RestoreTime.TERM_BUMP, 100);
    assertStartedOver(first);
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 50_000_000})
  void healsAnOrdinaryGap(long revisions) {
    jump(30, revisions);
    assertStartedOver(first);
  }
}
