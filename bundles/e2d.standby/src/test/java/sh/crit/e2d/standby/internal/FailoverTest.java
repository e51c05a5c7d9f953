package sh.crit.e2d.standby.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.standby.internal.follow.FollowedBackups;
import sh.crit.e2d.standby.internal.state.ClientGate;

/** A primary and a new standby in the simulator, with one kind of trouble at a time. */
class FailoverTest {

  private static final String NO_LOSS = "no write is lost";

  private final SimRegions world;
  private final SimRegion primary;
  private final SimRegion standby;
  private final SimMachine node;

  FailoverTest(@TempDir Path dir) throws E2dException {
    world = new SimRegions(1, dir);
    primary = new SimRegion(world, "a", "");
    primary.found();
    world.pass(2000);
    standby = new SimRegion(world, "b", primary.url());
    node = standby.machines.get(1);
    standby.restore(FollowedBackups.newest(node.parts(), primary.url()).id(), node);
    world.pass(1500);
  }

  private PreparedOperation plan(boolean force, String words) throws E2dException {
    PreparedOperation plan = node.standby().failover(force);
    assertTrue(String.join("\n", plan.effects()).contains(words), plan.effects().toString());
    return plan;
  }

  private void assertTakesOverWithAllWrites(PreparedOperation plan) throws E2dException {
    List<String> done = plan.action().run();
    assertTrue(standby.takesWrites(), done.toString());
    assertFalse(primary.takesWrites());
    assertTrue(standby.etcd.keys.keySet().containsAll(primary.etcd.acknowledged.keySet()));
  }

  private static void assertFails(Executable operation, String words) {
    String message = assertThrows(E2dException.class, operation).getMessage();
    assertTrue(message.contains(words), message);
  }

  private static StandbyView view(SimRegion region) {
    return region.machines.get(1).standby().view().orElseThrow();
  }

  private void powerOffThePrimary() {
    primary.machines.forEach(machine -> machine.power(false));
  }

  @Test
  void thePlanTellsIfThePrimaryHasJumpedBeyondTheStandby() throws E2dException {
    powerOffThePrimary();
    primary.etcd.revision = 2 * standby.etcd.revision;
    primary.machines.forEach(machine -> machine.power(true));
    world.pass(5000);
    powerOffThePrimary();
    world.pass(10_000);

    plan(true, "jumped in a recovery: restart all clients");
  }

  @Test
  void noNodeServesAWriteToTheUsersFromBeforeIt() {
    primary.store.offersChanges = true;
    world.pass(10_000);
    assertTrue(node.standby().admitsClients());
    long changedAt = primary.etcd.revision;
    primary.etcd.users++;
    for (int millis = 0; millis < 20_000; millis += 20) {
      world.pass(20);
      boolean exposed =
          standby.etcd.users < primary.etcd.users && standby.etcd.position.revision() > changedAt;
      standby.machines.forEach(each -> assertFalse(exposed && each.standby().admitsClients()));
    }
    assertTrue(view(standby).refusesClients());
    assertTrue(view(standby).problem().contains("refuses clients"), view(standby).problem());
    assertTrue(view(standby).secondsBehind() < 5, view(standby).summary());

    primary.store.backUp(primary.etcd);
    world.pass(60_000);
    assertEquals(primary.etcd.users, standby.etcd.users);
    assertEquals("", view(standby).problem());
    standby.machines.forEach(each -> assertTrue(each.standby().admitsClients()));
  }

  @Test
  void aNodeThatHasNotReadItsRoleLatelyAsksItsMember() {
    world.pass(10_000);
    ClientGate stalled = new ClientGate(node.parts());
    stalled.note(standby.etcd.role(), node.parts().node().nanos());
    long changedAt = primary.etcd.revision;
    primary.etcd.users++;
    world.every(() -> {
      assertFalse(standby.etcd.position.revision() > changedAt && stalled.admitsClients());
      return Duration.ofMillis(10);
    });
    world.pass(20_000);
    assertTrue(standby.etcd.position.revision() > changedAt);
  }

  @Test
  void aFailoverKeepsOutdatedUsersAndSaysSo() throws E2dException {
    primary.etcd.users++;
    world.pass(10_000);
    powerOffThePrimary();

    List<String> done = plan(true, "has outdated users and roles").action().run();

    assertTrue(standby.takesWrites());
    assertTrue(done.toString().contains("outdated users"), done.toString());
  }

  @Test
  void aSwitchoverStartsOverOnceAndNamesALaterChange() throws E2dException {
    standby.commandsOutlastRestores = true;
    primary.store.offersChanges = true;
    primary.etcd.users++;
    primary.store.backUp(primary.etcd);
    primary.etcd.users++;
    world.pass(30_000);

    assertTakesOverWithAllWrites(plan(false, "have changed again"));
    assertEquals(primary.etcd.users - 1, standby.etcd.users);
  }

  @Test
  void aSwitchoverWaitsForABackupWithTheNewUsers() throws E2dException {
    primary.etcd.users++;
    world.pass(10_000);

    assertFails(plan(false, "first reinitializes").action()::run, "run e2d snapshot there");
    assertTrue(primary.takesWrites());
  }

  @Test
  void aChangeOfUsersThatThePlanDidNotNameCancelsASwitchover() throws E2dException {
    PreparedOperation plan = plan(false, NO_LOSS);
    primary.etcd.users++;

    assertFails(plan.action()::run, "since the plan");
    world.pass(10_000);
    assertTrue(primary.takesWrites());
  }

  @Test
  void aPrimaryThatHasNotNoticedItsStandbyIsAsked() throws E2dException {
    assertFalse(node.parts().store().heartbeat(primary.url()).exists());
    assertTrue(view(standby).summary().contains("an unknown number"), view(standby).summary());

    assertTakesOverWithAllWrites(plan(false, NO_LOSS));
  }

  @Test
  void aPrimaryThatIsAskedStoresItsChangesAtOnce() throws E2dException {
    long revision = primary.etcd.revision;

    var _ = plan(false, NO_LOSS);

    assertTrue(primary.flushed >= revision, () -> primary.flushed + " of " + revision);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT15S", "-PT15S", "PT2H", "-PT2H", "P9D", "-P9D"})
  void clocksDecideNothing(Duration skew) throws E2dException {
    primary.machines.forEach(machine -> machine.skew = skew);
    world.pass(90_000);

    assertEquals("", view(standby).problem());
    assertTrue(view(standby).secondsBehind() < 5, view(standby).summary());
    assertEquals(standby.url(), view(primary).store());
    assertTakesOverWithAllWrites(plan(false, NO_LOSS));
    world.pass(10_000);
    String summary = standby.machines.get(0).standby().view().orElseThrow().summary();
    assertTrue(summary.contains("which has stopped"), summary);
  }

  @Test
  void aLostPrimaryIsWaitedForOnceAlsoIfItsClockWasAhead() throws E2dException {
    primary.machines.forEach(machine -> machine.skew = Duration.ofHours(1));
    world.pass(20_000);
    powerOffThePrimary();
    world.pass(70_000);
    assertTrue(view(standby).problem().contains("has sent no heartbeat"), view(standby).problem());
    assertEquals(72, view(standby).secondsBehind(), 3);
    long begun = world.millis();

    String basis = plan(false, "the primary did not answer within 20 s").basis();
    PreparedOperation confirmed = plan(false, "maximum data loss");

    assertEquals(basis, confirmed.basis());
    assertEquals(21_000, (double) (world.millis() - begun), 1000);
    var _ = confirmed.action().run();
    assertTrue(standby.takesWrites());
  }

  @Test
  void onlyForceGivesUpWritesThatALostPrimaryHasBackedUp() throws E2dException {
    world.pass(20_000);
    powerOffThePrimary();
    world.pass(10_000);
    primary.store.late = true;

    assertFails(plan(false, "maximum data loss").action()::run, "only a newer backup goes on");
    assertFalse(standby.takesWrites());

    var _ = plan(true, "maximum data loss").action().run();
    assertTrue(standby.takesWrites());
  }

  @Test
  void aPrimaryThatIsBackBeforeTheConfirmationIsNotLost() throws E2dException {
    world.pass(20_000);
    powerOffThePrimary();
    world.pass(10_000);
    PreparedOperation lost = plan(false, "maximum data loss");
    primary.machines.forEach(machine -> machine.power(true));
    world.pass(5000);

    assertFails(lost.action()::run, "the primary has just answered");
    assertTakesOverWithAllWrites(plan(false, NO_LOSS));
  }

  @Test
  void aPrimaryAnswersWithoutTheNodeOfItsLeader() {
    primary.machines.get(primary.leader).detached = true;
    primary.records = false;

    assertFails(
        () -> node.standby().failover(false).action().run(),
        "the primary has not stored its changes");
    assertEquals(0, primary.etcd.fenced);
  }

  @Test
  void aStandbyThatIsFarBehindCatchesUpBeforeThePrimaryStops() throws E2dException {
    standby.store.cutFrom.add(standby);
    primary.store.cutFrom.add(standby);
    world.pass(200_000);
    standby.etcd.applyMillis = 100;
    standby.store.cutFrom.clear();
    primary.store.cutFrom.clear();
    PreparedOperation plan = plan(false, "s behind; the primary stops only when");
    long[] lastWrite = new long[1];
    primary.acknowledges = region -> lastWrite[0] = world.millis();
    long begun = world.millis();

    assertTakesOverWithAllWrites(plan);

    assertTrue(lastWrite[0] - begun > 45_000, "the primary stopped too early");
    assertTrue(world.millis() - lastWrite[0] < 10_000, "nobody took writes for too long");
  }

  @Test
  void aStandbyThatIsTooSlowNeverStopsThePrimary() throws E2dException {
    standby.etcd.applyMillis = 1000;
    world.pass(60_000);

    assertFails(plan(false, NO_LOSS).action()::run, "this standby has not applied");
    assertEquals(0, primary.etcd.fenced);
  }

  @Test
  void aStuckStandbySaysSoAndStartsOverWithTheNextBackup() throws E2dException {
    SimEtcd stuck = standby.etcd;
    stuck.indigestible = primary.etcd.revision + 1;
    world.pass(20_000);
    assertFails(() -> node.standby().failover(false), "this standby is not applying changes");
    world.pass(120_000);
    assertSame(stuck, standby.etcd);
    assertEquals(0, primary.etcd.fenced);

    primary.store.backUp(primary.etcd);
    world.pass(30_000);

    assertNotSame(stuck, standby.etcd);
    assertEquals("", view(standby).problem());
    assertTakesOverWithAllWrites(plan(false, NO_LOSS));
  }

  @Test
  void aBackupThatDoesNotHelpIsFollowedByTheNextWithoutAPause() {
    for (int round = 0; round < 2; round++) {
      SimEtcd stuck = standby.etcd;
      stuck.indigestible =
          round == 0
              ? primary.etcd.revision + 1
              : primary.store.newest().orElseThrow().revision() + 1;
      world.pass(5000);
      primary.store.backUp(primary.etcd);
      // The next cluster gets no further than its backup either.
      long end = world.millis() + 120_000;
      while (stuck.equals(standby.etcd) && world.millis() < end) {
        world.pass(1);
      }
      assertNotSame(stuck, standby.etcd);
    }
  }

  @Test
  void aWithdrawalBlamesTheStandbyThatGotStuckAtTheLastMoment() throws E2dException {
    world.pass(20_000);
    PreparedOperation plan = plan(false, NO_LOSS);
    primary.records = false;
    world.pass(1500);
    standby.etcd.indigestible = primary.etcd.revision;
    primary.records = true;

    assertFails(
        plan.action()::run, "still a standby, because this standby is not applying changes");
    world.pass(2000);
    assertTrue(primary.takesWrites());
  }

  @Test
  void allStoredChangesAreAppliedHoweverLongThatTakes() throws E2dException {
    primary.store.cutFrom.add(standby);
    world.pass(100_000);
    primary.store.record(primary.etcd);
    powerOffThePrimary();
    standby.etcd.applyMillis = 2000;
    primary.store.cutFrom.clear();
    long begun = world.millis();

    assertTakesOverWithAllWrites(plan(true, "however long that takes"));

    assertTrue(world.millis() - begun > 180_000);
  }

  @Test
  void aForcedFailoverWithDoubtsOutlastsAShortFailureOfTheStore() throws E2dException {
    primary.store.cutFrom.add(standby);
    world.pass(20_000);
    primary.store.record(primary.etcd);
    powerOffThePrimary();
    standby.etcd.applyMillis = 200;
    standby.paused = List.of("other");
    primary.store.cutFrom.clear();
    PreparedOperation plan = plan(true, "ignored because of --force: node other is paused");
    primary.store.cutFrom.add(standby);
    long fixed = world.millis() + 5000;
    world.every(() -> {
      primary.store.cutFrom.removeIf(any -> world.millis() > fixed);
      return Duration.ofSeconds(1);
    });

    assertTakesOverWithAllWrites(plan);
  }

  @Test
  void aFullStandbyTakesOverNotEvenByForceAndFixesItself() throws E2dException {
    world.pass(20_000);
    PreparedOperation earlier = plan(true, "maximum data loss");
    world.mutant = SimMutant.KEEPS_ITS_HISTORY;
    standby.etcd.ballast = SimEtcd.QUOTA / 2;
    world.pass(60_000);

    assertTrue(view(standby).problem().contains("database is full"), view(standby).problem());
    assertFails(() -> node.standby().failover(true), "database is full");
    assertFails(earlier.action()::run, "database is full");
    assertEquals(0, primary.etcd.fenced);

    world.mutant = SimMutant.NONE;
    standby.machines.forEach(machine -> machine.power(false));
    standby.machines.forEach(machine -> machine.power(true));
    world.pass(20_000);
    assertTakesOverWithAllWrites(plan(false, NO_LOSS));
  }

  @Test
  void aStandbyThatIsRestoredFullSaysSoAndDropsItsHistory() throws E2dException {
    world.pass(20_000);
    standby.restore(FollowedBackups.newest(node.parts(), primary.url()).id(), node);
    standby.fill();
    standby.etcd.full = true;
    standby.etcd.applied.add(standby.etcd.revision - 1);
    world.pass(20_000);

    assertFalse(standby.etcd.applied.contains(standby.etcd.revision - 1));
    assertEquals("standby, starting", view(standby).summary());
    assertTrue(view(standby).problem().contains("database is full"), view(standby).problem());
    assertFails(() -> node.standby().failover(false), "database is full");

    standby.etcd.ballast = 0;
    world.pass(20_000);
    assertTakesOverWithAllWrites(plan(false, NO_LOSS));
  }

  @Test
  void aStandbyIsNotBlamedForTheStoreOfItsPrimary() throws E2dException {
    world.pass(20_000);
    PreparedOperation plan = plan(false, NO_LOSS);
    primary.store.withholds = true;
    world.pass(20_000);

    assertFails(plan.action()::run, "because the changes cannot be read from");
  }

  @Test
  void aFullStandbyStartsOverOnOperation() throws E2dException {
    standby.etcd.ballast = SimEtcd.QUOTA;
    world.pass(20_000);
    assertTrue(standby.etcd.full);

    var _ = node.standby().follow("").action().run();

    world.pass(10_000);
    assertTakesOverWithAllWrites(plan(false, NO_LOSS));
  }

  @Test
  void aStandbyWithoutQuorumSaysThatItCouldNotWrite() {
    standby.machines.get(0).power(false);
    standby.machines.get(2).power(false);

    assertFails(
        () -> node.standby().failover(true), "would not be able to accept writes (no quorum)");
  }

  @Test
  void aRecordOfAnEarlierReleaseIsUnderstood() throws E2dException {
    long now = world.now().toEpochMilli();
    String record =
        "{\"serial\":%d,\"stage\":\"PRIMARY\",\"id\":0,\"successor\":\"\",\"cluster\":\"\",\"revision\":0,"
            + "\"planned\":false,\"followed\":%d,\"owner\":\"\",\"withdrawn\":[5]}";
    primary.store.write("succession.json", record.formatted(now, now), Condition.NONE);
    world.pass(20_000);

    assertEquals("primary, with a standby that backs up to sim://b", view(primary).summary());
    assertEquals(List.of(5L), node.parts().store().read(primary.url()).record().withdrawn());
    assertTakesOverWithAllWrites(plan(false, NO_LOSS));
  }
}
