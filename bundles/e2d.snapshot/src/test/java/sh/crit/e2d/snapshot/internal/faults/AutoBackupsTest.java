package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/** A node with {@code snapshot.interval: auto} and all its schedules. */
@ExtendWith(Quiet.class)
class AutoBackupsTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private Machine machine;

  @BeforeEach
  void create() {
    world = new World(dir, EveryStepTest.forms().get(0));
    world.auto = true;
    world.deltaInterval = Duration.ofSeconds(10);
    become(1);
  }

  @AfterEach
  void close() {
    machine.node().close();
  }

  private void become(long id) {
    world.etcd.members = List.of(new Member(id, "n1", List.of("http://n1"), List.of(), false));
  }

  private void lead() {
    machine = new Machine(world, world.store, () -> true);
    pass(3);
  }

  private void follow(MemoryStore.Contents store) {
    world.etcd.leaderId = 2;
    machine = new Machine(world, store, () -> false);
  }

  private void restart() {
    machine.node().close();
    machine.restart();
  }

  private void pass(int minutes) {
    world.timing.pass(Duration.ofMinutes(minutes));
  }

  /** Writes every five seconds. */
  private void write(int minutes) {
    for (int i = 0; i < 12 * minutes; i++) {
      world.timing.after(Duration.ofSeconds(5L * i), () -> world.etcd.set("key", "value"));
    }
    pass(minutes + 1);
  }

  private void writeMebibytes(int count) {
    String value = "x".repeat(8 << 10);
    for (int i = 0; i < 128 * count; i++) {
      world.etcd.set("large", value);
    }
    pass(6);
  }

  private int backups() throws E2dException {
    return machine.node().service().list().size();
  }

  private List<String> chunks() {
    return world.store.objects.keySet().stream().filter(name -> name.endsWith(".delta")).toList();
  }

  private void expectAllStored(int backups) throws E2dException {
    assertEquals(backups, backups());
    assertEquals(world.etcd.revision, machine.offers().newest().orElseThrow().revision());
    Snapshots.State state = machine.node().service().state();
    assertEquals("", state.problem());
    assertTrue(
        Instant.parse(state.currentTime()).isAfter(world.timing.instant().minusSeconds(400)));
  }

  private void expectWarning(String part) {
    String all = machine.node().warnings().toString();
    assertTrue(all.contains(part), all);
  }

  private void expectRequests(long most, Runnable work) {
    long before = machine.requests();
    work.run();
    long count = machine.requests() - before;
    assertTrue(count <= most, count + " requests");
  }

  @Test
  void chunksAreMergedAlsoWhileANodeIsDown() throws Exception {
    world.keepChanges = Duration.ofDays(7);
    lead();
    var traffic = machine.node().traffic();
    traffic.include(() -> Map.of("n2", traffic.answer(), "n3", ""));
    write(15);
    pass(10);
    assertTrue(world.store.objects.keySet().stream().anyMatch(name -> name.endsWith(".merged")));
    assertEquals(List.of(), machine.node().warnings());
    expectAllStored(1);
  }

  @Test
  void changesAddUpAcrossRestartsAndCountBeforeCompression() throws Exception {
    lead();
    writeMebibytes(10);
    restart();
    write(6);
    expectAllStored(1);
    writeMebibytes(7);
    expectAllStored(2);
    assertEquals(List.of(), machine.node().warnings());
  }

  @Test
  void aLargerDatabaseWaitsForHalfItsSize() throws Exception {
    world.etcd.pages = (36 << 20) / 4096;
    lead();
    world.etcd.pages = 8;
    writeMebibytes(17);
    expectAllStored(1);
    writeMebibytes(1);
    expectAllStored(2);
  }

  @Test
  void anIdleClusterIsNotLateAndGetsABackupWithinEachDay() throws Exception {
    lead();
    expectRequests(2000, () -> write(60));
    expectRequests(4 * 220, () -> pass(4 * 60));
    restart();
    pass(18 * 60);
    expectAllStored(1);
    pass(55);
    expectAllStored(2);
    String second = world.list().get(0).id();
    pass(24 * 60);
    assertNotEquals(second, world.list().get(0).id());
    assertEquals(List.of(), machine.node().warnings());
  }

  @Test
  void aClockThatIsSetBackCausesOneBackup() throws Exception {
    lead();
    world.timing.set(Duration.ofDays(-30));
    pass(30);
    assertEquals(2, backups());
  }

  @Test
  void aChangeOfUsersCausesOneBackupAlsoIfNoNodeSawIt() throws Exception {
    lead();
    world.etcd.authVersion++;
    pass(1);
    expectAllStored(2);
    restart();
    world.etcd.authVersion++;
    world.timing.set(Duration.ofMinutes(-9));
    pass(1);
    assertEquals(3, backups());
    pass(30);
    expectAllStored(3);
  }

  @Test
  void aFixedIntervalAlsoBacksUpAChangeOfUsers() throws Exception {
    world.auto = false;
    lead();
    world.etcd.authVersion++;
    pass(20);
    expectAllStored(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostChunkCausesABackupAndAWarning(boolean last) throws Exception {
    lead();
    // The writes and the loss then fall between two regular checks, whatever their jitter.
    pass(3);
    write(1);
    world.store.objects.remove(chunks().get(last ? chunks().size() - 1 : 1));
    pass(7);
    expectAllStored(2);
    expectWarning(last ? "the store has lost the changes" : "is missing");
  }

  @Test
  void verifyFindsAChunkThatHasDecayed() throws Exception {
    lead();
    write(1);
    world.store.objects.compute(
        chunks().get(1), (name, kept) -> new MemoryStore.Kept(kept.object(), Bytes.of("rot")));
    assertThrows(E2dException.class, () -> machine.node().service().verify("", line -> {}));
    expectAllStored(2);
    expectWarning(chunks().get(1));
  }

  @Test
  void changesBehindADamagedChunkContinueTheNextBackup() throws Exception {
    world.backup();
    follow(world.store);
    Recorder recorder = world.recorder();
    for (int i = 0; i < 3; i++) {
      world.change();
      recorder.turn(true);
    }
    world.store.objects.compute(
        chunks().get(1), (name, kept) -> new MemoryStore.Kept(kept.object(), Bytes.of("rot")));
    machine.node().service().make(false, line -> {});
    world.change();
    recorder.turn(true);

    assertEquals(1, chunks().stream().map(name -> Path.of(name).getParent()).distinct().count());
    assertEquals(world.etcd.revision, machine.offers().newest().orElseThrow().revision());
  }

  @Test
  void damageThatARestoreFindsCausesABackup() throws Exception {
    lead();
    write(1);
    world.store.objects.compute(
        chunks().get(1), (name, kept) -> new MemoryStore.Kept(kept.object(), Bytes.of("rot")));

    assertThrows(
        E2dException.class,
        () -> machine.node().service().unpack("", null, dir.resolve("restored"), line -> {}));

    pass(7);
    expectAllStored(2);
  }

  @Test
  void aChunkCountsOnlyWhenItWasReadBack() throws Exception {
    world.backup();
    follow(world.store);
    world.change();
    world.kept();
    for (int step = 1; step < 25; step++) {
      world.reset();
      world.told = 0;
      world.steps.plan(Fault.FLIPPED, step);
      world.recorder().turn(true);
      assertTrue(world.told <= machine.offers().newest().orElseThrow().revision());
    }
  }

  @Test
  void fullBackupsStandInWhileTheRecordingFails() throws Exception {
    lead();
    write(1);
    world.etcd.away = true;
    write(1);
    assertFalse(machine.node().service().state().changesOverdue().isEmpty());
    write(20);
    pass(6);
    assertEquals(world.etcd.revision, world.list().get(0).revision());
    world.etcd.away = false;
    write(2);
    String last = world.list().get(0).id();
    write(15);
    assertEquals(last, world.list().get(0).id());
    assertEquals(List.of(), machine.node().warnings());
  }

  @Test
  void theChangesOfAMemberThatHasLeftAreReplacedByABackup() throws Exception {
    lead();
    write(1);
    become(2);
    pass(6);
    expectAllStored(2);
  }

  @Test
  void aFollowerCountsStoredChangesAndAsksSeldom() throws Exception {
    world.backup();
    follow(world.store);
    Recorder recorder = world.recorder();
    expectRequests(
        100,
        () -> {
          for (int i = 0; i < 25 * 30; i++) {
            if (i % 5 == 0) {
              world.change();
            }
            recorder.turn(true);
          }
        });
    pass(5);
    expectRequests(42, () -> pass(60));
    expectAllStored(1);
    world.change();
    pass(2);
    expectWarning("changes between backups are not stored");
    assertEquals(2, backups());
    pass(6);
    world.etcd.authVersion++;
    pass(25);
    assertEquals(3, backups());
  }

  @Test
  void aFollowerWithItsOwnFolderKeepsMakingFullBackups() throws Exception {
    follow(new MemoryStore.Contents("file:///own/", world.timing));
    pass(7);
    write(1);
    pass(22);
    expectAllStored(2);
    assertEquals(List.of(), machine.node().warnings());
  }

  @Test
  void anotherMinorVersionOfEtcdGetsABackupThatRestoresGoBy() throws Exception {
    lead();
    world.etcd.version = "3.5.37";
    write(6);
    expectAllStored(1);

    world.etcd.version = "3.6.18";
    write(6);
    expectAllStored(2);
    assertEquals("3.6.18", machine.offers().lastEtcd("").orElseThrow().version());
  }
}
