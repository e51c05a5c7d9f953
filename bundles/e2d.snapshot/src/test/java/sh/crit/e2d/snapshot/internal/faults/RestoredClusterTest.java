package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/** A recorder that went on through a restore: its member is of another cluster now. */
class RestoredClusterTest {
  @TempDir Path dir;

  @Test
  void aClockThatIsSetBackStopsNoRecorder() throws Exception {
    World world = new World(dir, EveryStepTest.forms().get(0));
    world.timing.set(Duration.ofHours(2));
    String first = world.backup().id();
    Recorder recorder = world.recorder();
    world.change();
    recorder.turn(true);
    world.timing.set(Duration.ZERO);
    world.change();
    String second = world.backup().id();
    world.timing.pass(Duration.ofMinutes(3));
    world.change();
    for (int i = 0; i < 4; i++) {
      recorder.turn(true);
    }
    recorder.end();
    assertTrue(
        world.store.objects.keySet().stream().anyMatch(name -> name.contains(".deltas/" + second)),
        () -> first + ", " + world.store.objects.keySet());
  }

  /** Others would not count after it, until the next backup. */
  @Test
  void changesFollowAnEncryptedBackupWhenEncryptionIsSwitchedOff() throws Exception {
    World world = new World(dir, EveryStepTest.forms().get(1));
    world.backup();
    world.form = EveryStepTest.forms().get(0);
    world.record(1);

    assertTrue(world.backupWanted, "in the new form");
    assertEquals(world.etcd.revision, world.node().offers().newest().orElseThrow().revision());
  }

  /** Somebody has deleted all files, and chunks alone would not bring anything back. */
  @Test
  void nothingFollowsABackupThatIsGone() throws Exception {
    World world = new World(dir, EveryStepTest.forms().get(0));
    world.backup();
    Recorder recorder = world.recorder();
    world.change();
    recorder.turn(true);
    world.store.objects.clear();
    long before = world.told;
    world.change();
    recorder.turn(true);
    recorder.end();

    assertEquals(before, world.told);
    assertTrue(world.store.objects.isEmpty(), world.store.objects::toString);
  }

  @Test
  void changesThatCannotBeRestoredAreReported() throws Exception {
    World world = new World(dir, EveryStepTest.forms().get(0));
    world.backup();
    world.record(3);
    List<String> chunks =
        world.store.objects.keySet().stream().filter(n -> n.endsWith(".delta")).sorted().toList();
    world.store.objects.remove(chunks.get(1));
    BackupNode node = world.node();
    world.fetched(node, node.offers().newest().orElseThrow().id());

    String warnings = String.join("\n", node.warnings());
    assertTrue(warnings.contains(" cannot be restored: "), warnings);
  }

  @Test
  void aRestoredClusterGetsItsFirstBackupSoon() throws Exception {
    World world = new World(dir, EveryStepTest.forms().get(0));
    world.backup();
    Recorder recorder = world.recorder();
    world.change();
    recorder.turn(true);
    recorder.end();
    assertFalse(world.backupWanted);

    world.etcd.clusterId = 0xc2;
    recorder.turn(true);
    assertFalse(world.backupWanted, "it may not say yet what it was restored from");
    world.timing.pass(Duration.ofSeconds(5));
    recorder.turn(true);

    assertTrue(world.backupWanted);
    String problem = world.problems.get(world.problems.size() - 1);
    assertEquals("waiting for the first backup of this cluster, which the changes follow", problem);
    world.backupWanted = false;
    recorder.turn(true);
    assertFalse(world.backupWanted, "asked for once");
  }

  /** The marker key is written some time after the restored cluster has begun to serve. */
  @Test
  void aBackupRightAfterARestoreIsTheOneThatTheNextRestoreUses() throws Exception {
    World world = new World(dir, EveryStepTest.forms().get(0));
    world.backup();
    world.record(3);
    String restored = world.node().offers().newest().orElseThrow().id();
    world.etcd.restored(world.fetched(world.node(), restored));
    Path marker = new NodeFiles(dir.resolve("data")).restoreMarker();
    Files.createDirectories(marker.getParent());
    Files.writeString(marker, "{\"backup\":\"" + restored + "\"}");

    String made = world.backup().id();

    assertEquals(made, world.node().offers().newest().orElseThrow().id());
  }

  @Test
  void aBackupThatNoRestoreUsesSaysSo() throws Exception {
    World world = new World(dir, EveryStepTest.forms().get(0));
    String used = world.backup().id();
    world.etcd.restored(world.etcd.at(world.etcd.revision));
    List<String> lines = new ArrayList<>();

    world.node().service().make(false, lines::add);

    assertEquals(used, world.node().offers().newest().orElseThrow().id());
    assertTrue(lines.stream().anyMatch(line -> line.contains("--replace-newer")), lines::toString);
  }

  @Test
  void aRestartOfEtcdIsNoProblemUnlessItLasts() throws Exception {
    World world = new World(dir, EveryStepTest.forms().get(0));
    world.backup();
    Recorder recorder = world.recorder();
    for (boolean away : new boolean[] {false, true, false, true}) {
      world.etcd.away = away;
      recorder.turn(true);
    }
    assertEquals("", String.join("", world.problems));

    recorder.turn(true);
    assertEquals("etcd is away", String.join("", world.problems));
  }

  /**
   * Until then, a total loss would undo the restore. A cluster of one has the same leader again.
   */
  @Test
  void withoutARecorderTheFirstBackupFollowsSoonToo() throws Exception {
    World world = new World(dir, EveryStepTest.forms().get(0));
    world.change();
    world.node().start();
    world.timing.pass(Duration.ofSeconds(110));
    String restored = world.node().offers().newest().orElseThrow().id();
    world.etcd.restored(world.fetched(world.node(), restored));
    Path marker = new NodeFiles(dir.resolve("data")).restoreMarker();
    Files.createDirectories(marker.getParent());
    Files.writeString(marker, "{\"backup\":\"" + restored + "\"}");

    world.timing.pass(Duration.ofSeconds(35));
    assertEquals(world.etcd.clusterId, world.node().offers().newest().orElseThrow().clusterId());
  }
}
