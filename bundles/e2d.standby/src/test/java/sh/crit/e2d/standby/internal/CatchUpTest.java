package sh.crit.e2d.standby.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.standby.internal.follow.FollowedBackups;

/** A standby in the simulator that would need some minutes to apply what it has missed. */
class CatchUpTest {
  private final SimRegions world;
  private final SimRegion primary;
  private final SimRegion standby;
  private final SimMachine node;
  private final SimEtcd first;
  private int attempts;

  CatchUpTest(@TempDir Path dir) throws E2dException {
    world = new SimRegions(1, dir);
    primary = new SimRegion(world, "a", "");
    primary.found();
    world.pass(2000);
    standby = new SimRegion(world, "b", primary.url());
    node = standby.machines.get(1);
    standby.restore(FollowedBackups.newest(node.parts(), primary.url()).id(), node);
    world.pass(20_000);
    first = standby.etcd;
    whileVerifying(() -> {});
    fallBehind();
  }

  private void fallBehind() throws E2dException {
    for (int i = 0; i < 3000; i++) {
      primary.etcd.write("burst/" + primary.etcd.revision, world.now());
    }
    primary.store.record(primary.etcd);
    primary.store.backUp(primary.etcd);
    standby.etcd.applyMillis = 100;
  }

  private void whileVerifying(Executable event) {
    standby.verifying =
        () -> {
          attempts++;
          assertDoesNotThrow(event);
        };
  }

  private void assertLevel() {
    assertTrue(primary.etcd.revision - standby.etcd.position.revision() < 20);
  }

  private void assertAppliesAll(int expectedAttempts) {
    world.pass(700_000);
    assertSame(first, standby.etcd);
    assertEquals(expectedAttempts, attempts);
    assertLevel();
  }

  private void powerOffThePrimary() {
    primary.machines.forEach(machine -> machine.power(false));
  }

  private void takeOver(boolean force) throws E2dException {
    Set<String> written = Set.copyOf(primary.store.newest().orElseThrow().keys().keySet());
    List<String> done = node.standby().failover(force).action().run();
    assertTrue(standby.takesWrites(), done.toString());
    assertTrue(standby.etcd.keys.keySet().containsAll(written));
  }

  @Test
  void restoresAndSaysSo() throws E2dException {
    Standby leader = standby.machines.get(standby.leader).standby();
    whileVerifying(
        () -> assertTrue(leader.view().orElseThrow().problem().contains("by a restore")));
    world.pass(60_000);
    assertNotSame(first, standby.etcd);
    assertLevel();
    takeOver(false);
  }

  @Test
  void restsForAnHourAlsoUnderAnotherLeader() throws E2dException {
    world.pass(60_000);
    standby.leader = 2;
    fallBehind();
    world.pass(3_600_000);
    assertEquals(1, attempts);

    fallBehind();
    world.pass(60_000);
    assertEquals(2, attempts);
  }

  @Test
  void neverRestoresWhatCameAfterARecovery() {
    primary.records = false;
    primary.etcd.term += RestoreTime.TERM_BUMP;
    primary.etcd.revision += RestoreTime.BUMP;
    primary.store.backUp(primary.etcd);

    world.pass(60_000);

    assertSame(first, standby.etcd);
    assertEquals(0, attempts);
  }

  @Test
  void appliesWhatTakesLittleTime() {
    first.applyMillis = 30;
    assertAppliesAll(0);
  }

  @Test
  void neverRestoresAnOlderState() {
    primary.store.backups.remove(1);
    assertAppliesAll(0);
  }

  @Test
  void neverRestoresAnotherCluster() {
    primary.records = false;
    primary.store.backUp(new SimEtcd(7, 1_000_000));
    world.pass(100_000);
    assertEquals(0, attempts);
  }

  @Test
  void leavesSpaceOnTheDisk() {
    standby.freeBytes = SimEtcd.QUOTA - 1;
    assertAppliesAll(0);
  }

  @Test
  void goesOnWhileAMemberIsMissing() {
    node.power(false);
    assertAppliesAll(0);
  }

  @Test
  void givesUpARestoreThatProvesSlow() {
    whileVerifying(() -> world.pass(120_000));
    assertAppliesAll(1);
  }

  @Test
  void keepsItsDataWithoutAPrimary() {
    world.pass(5000);
    powerOffThePrimary();
    assertAppliesAll(0);
  }

  @Test
  void keepsItsDataIfThePrimaryIsLostMeanwhile() {
    whileVerifying(this::powerOffThePrimary);
    assertAppliesAll(1);
  }

  @Test
  void doesNotInterruptAFailover() throws E2dException {
    world.pass(5000);
    takeOver(true);
    assertSame(first, standby.etcd);
    assertEquals(0, attempts);
  }

  @Test
  void yieldsToAFailoverThatBeginsMeanwhile() {
    whileVerifying(() -> takeOver(true));
    world.pass(60_000);
    assertEquals(1, attempts);
    assertSame(first, standby.etcd);
  }
}
