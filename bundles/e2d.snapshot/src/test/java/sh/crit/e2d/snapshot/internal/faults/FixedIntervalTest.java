package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupView;

/** A node with the default interval of five minutes, and all its schedules. */
@ExtendWith(Quiet.class)
class FixedIntervalTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private Machine machine;

  @BeforeEach
  void create() {
    world = new World(dir, EveryStepTest.forms().get(0));
    world.deltaInterval = Duration.ofSeconds(10);
    world.change();
  }

  @AfterEach
  void close() {
    machine.node().close();
  }

  private void pass(int seconds) {
    world.timing.pass(Duration.ofSeconds(seconds));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void newUsersAreBackedUpEarlyOnceAndThenOnlyNoted(int deltaSeconds) throws E2dException {
    world.deltaInterval = Duration.ofSeconds(deltaSeconds);
    machine = new Machine(world, world.store, () -> true);
    pass(90);
    assertEquals(1, world.list().size());

    world.etcd.authVersion++;
    pass(30);
    assertEquals(2, world.list().size());
    assertTrue(machine.offers().newest().isPresent());

    for (int i = 0; i < 8; i++) {
      world.etcd.authVersion++;
      pass(25);
      assertEquals(2, world.list().size());
      String asked = assertThrows(E2dException.class, machine.offers()::newest).getMessage();
      assertTrue(asked.contains("outdated users and roles"), asked);
    }
    pass(150);
    assertEquals(3, world.list().size());
    assertTrue(machine.offers().newest().isPresent());
  }

  @Test
  void thePublishedObjectIsRenewedEachIntervalAlthoughChangesAreRecorded() throws E2dException {
    machine = new Machine(world, world.store, () -> true);
    pass(30);
    for (int i = 0; i < 3; i++) {
      world.change();
      pass(340);

      BackupView newest = world.list().get(0);
      assertEquals(world.etcd.revision, newest.revision());
      assertArrayEquals(world.bytes(newest.url()), world.bytes(World.URL));
    }
  }

  @Test
  void aNodeThatIsLockedOutStillNotesTheNewUsers() throws E2dException {
    world.backup();
    world.etcd.leaderId = 2;
    machine = new Machine(world, world.store, () -> false);
    world.etcd.quorum = false;
    world.etcd.authVersion++;
    pass(30);
    assertThrows(E2dException.class, machine.offers()::newest);
  }

  @Test
  void aStoreThatRefusesIncrementalBackupsGetsFullOnes() throws E2dException {
    world.store.refused = name -> name.endsWith(".delta");
    machine = new Machine(world, world.store, () -> true);
    for (int i = 0; i < 5; i++) {
      world.change();
      pass(340);
      assertEquals(world.etcd.revision, world.list().get(0).revision());
    }
    world.change();
    pass(20);
    assertTrue(machine.node().warnings().toString().contains("are not stored"));
  }

  @Test
  void aFollowerExpectsNoChangesWhileTheLeaderMayRunVersionOne() throws E2dException {
    world.backup();
    world.etcd.leaderId = 2;
    machine = new Machine(world, world.store, () -> false);
    AtomicBoolean upgrading = new AtomicBoolean(true);
    machine.node().excuseOthersWhile(upgrading::get);
    world.change();
    pass(200);
    assertEquals(List.of(), machine.node().warnings());
    assertEquals(1, world.list().size());

    upgrading.set(false);
    world.change();
    pass(50);
    assertFalse(machine.node().service().state().changesOverdue().isEmpty());
  }
}
