package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/** A node compares etcd with the store, whoever records, or fails to. */
@ExtendWith(Quiet.class)
class OverdueChangesTest {
  private static final String NOT_STORED = "changes between backups are not stored: revision ";

  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private Machine machine;
  private BackupNode node;
  private Recorder recorder;

  /** The node's own recorder rests, and the test gives another one its turns. */
  @BeforeEach
  void start() throws E2dException {
    world = new World(dir, EveryStepTest.forms().get(0));
    world.backup();
    world.deltaInterval = Duration.ofSeconds(2);
    machine = new Machine(world, world.store, () -> false);
    node = machine.node();
    recorder = world.recorder();
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void pass(int seconds) {
    world.timing.pass(Duration.ofSeconds(seconds));
  }

  private boolean overdue() {
    return !node.service().state().changesOverdue().isEmpty();
  }

  private void record(int turns) {
    for (int i = 0; i < turns; i++) {
      world.change();
      recorder.turn(true);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aRecorderThatWorksCausesNoWarning(long leader) throws Exception {
    world.etcd.leaderId = leader;
    for (int i = 0; i < 100; i++) {
      record(1);
      if (i % 25 == 0) {
        world.node().service().make(false, line -> {});
      }
      assertEquals(List.of(), node.warnings());
    }
  }

  @Test
  void anIdleClusterCausesNoWarningAndNoQuestions() {
    record(3);
    pass(90);
    world.problems.clear();
    machine.breakWith(Fault.FAILS_FOR_GOOD);
    pass(200);
    assertEquals(List.of(), node.warnings());
    pass(86_400);
    assertFalse(overdue());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void whenNobodyRecordsItWarnsAndMakesABackup(long leader) throws Exception {
    world.etcd.leaderId = leader;
    record(3);
    pass(60);
    world.change();
    pass(25);
    assertFalse(overdue());

    pass(20);
    assertTrue(node.service().state().problem().startsWith(NOT_STORED));
    assertEquals(List.of(node.service().state().changesOverdue()), node.warnings());
    pass(30);
    assertEquals(world.etcd.revision, world.list().get(0).revision());
  }

  /** Otherwise the warning would never last long enough for an alert. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void onlyRecordedChangesEndTheWarning(long leader) throws Exception {
    world.etcd.leaderId = leader;
    world.change();
    pass(45);
    for (int i = 0; i < 100; i++) {
      assertTrue(overdue());
      world.change();
      pass(13);
    }
    int backups = world.list().size();
    assertTrue(backups > 4 && backups < 12, () -> backups + " backups");

    record(15);
    assertEquals(List.of(), node.warnings());
  }

  @Test
  void aStoreThatFailsIsAReason() {
    machine.breakWith(Fault.FAILS_FOR_GOOD);
    world.change();
    pass(45);
    assertTrue(overdue());
  }

  @Test
  void aFollowerThatCannotReadTheStoreDoesNotJudge() {
    world.etcd.leaderId = 2;
    machine.breakWith(Fault.FAILS_FOR_GOOD);
    record(60);
    assertFalse(overdue());
  }

  @Test
  void aStoreThatHangsIsAReasonAndIsAskedAgain() throws Exception {
    world.change();
    pass(15);
    machine.breakWith(Fault.HANGS);
    Thread question = new Thread(() -> pass(16));
    question.start();
    assertTrue(machine.hanging().await(1, TimeUnit.MINUTES));
    pass(30);
    assertTrue(overdue());

    // The question is interrupted after two minutes, with the last tick of these.
    pass(100);
    question.join(TimeUnit.MINUTES.toMillis(1));
    assertFalse(question.isAlive());
  }

  @Test
  void nothingIsPromisedWithoutAQuorum() {
    world.etcd.quorum = false;
    world.change();
    pass(600);
    assertFalse(overdue());
  }
}
