package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.spi.storage.Condition;

/** A recorder that cannot go on from a chain asks for a backup, and looks again by itself. */
@ExtendWith(Quiet.class)
class RecorderRestTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private BackupView base;
  private Recorder recorder;
  private String chunk;
  private byte[] good;

  @BeforeEach
  void giveUp() throws Exception {
    world = new World(dir, EveryStepTest.forms().get(0));
    base = world.backup();
    world.record(1);
    chunk =
        world.store.objects.keySet().stream()
            .filter(n -> n.endsWith(".delta"))
            .findFirst()
            .orElseThrow();
    good = world.bytes(world.store.folder + chunk);
    byte[] bad = good.clone();
    bad[bad.length / 2] ^= 1;
    world.store.put(chunk, bad, Condition.NONE);
    recorder = world.recorder();
    recorder.turn(true);
    assertTrue(asked(), "at once");
  }

  /** Whether a backup was asked for since this was asked last. */
  private boolean asked() {
    boolean asked = world.backupWanted;
    world.backupWanted = false;
    return asked;
  }

  private String problem() {
    return world.problems.get(world.problems.size() - 1);
  }

  private boolean asksAfter(Duration time) {
    world.timing.pass(time);
    recorder.turn(true);
    return asked();
  }

  @Test
  void aChainThatIsGoodAgainIsContinued() throws Exception {
    assertTrue(problem().contains("checking again at 2026-"), problem());
    world.store.put(chunk, good, Condition.NONE);
    world.change();

    for (int i = 0; i < 3; i++) {
      world.timing.pass(Duration.ofSeconds(20));
      recorder.turn(true);
    }

    assertEquals("", problem());
    assertFalse(asked());
    String offered = world.node().offers().newest().orElseThrow().id();
    assertEquals(base.id() + "@" + world.etcd.revision, offered);
    assertEquals(world.etcd.at(world.etcd.revision), world.fetched(world.node(), offered));
  }

  @Test
  void aDamagedChainIsTriedLessAndLessOften() {
    assertFalse(asksAfter(Duration.ofSeconds(20)));
    assertTrue(asksAfter(Duration.ofSeconds(15)));
    assertFalse(asksAfter(Duration.ofSeconds(40)));
    assertTrue(asksAfter(Duration.ofSeconds(25)));
    for (int i = 0; i < 10; i++) {
      asksAfter(Duration.ofMinutes(10));
    }
    assertFalse(asksAfter(Duration.ofMinutes(9)));
    assertTrue(asksAfter(Duration.ofMinutes(2)));
  }

  @Test
  void aClockThatIsSetBackDoesNotProlongThePause() {
    for (int i = 0; i < 10; i++) {
      asksAfter(Duration.ofMinutes(10));
    }
    world.timing.set(Duration.ofDays(-1));
    assertTrue(asksAfter(Duration.ofSeconds(1)));
  }

  @Test
  void aNewBackupIsContinuedAtOnce() throws Exception {
    BackupView fresh = world.backup();
    world.change();
    recorder.turn(true);
    recorder.turn(true);

    assertEquals("", problem());
    assertEquals(
        fresh.id() + "@" + world.etcd.revision, world.node().offers().newest().orElseThrow().id());
  }
}
