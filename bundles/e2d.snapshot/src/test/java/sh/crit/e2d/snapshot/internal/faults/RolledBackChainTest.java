package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/** Older data was put back below a chain of changes that had come further. */
class RolledBackChainTest {
  @TempDir Path dir;
  private World world;
  private BackupView first;
  private long reach;

  @BeforeEach
  void record() throws Exception {
    world = new World(dir, EveryStepTest.forms().get(0));
    first = world.backup();
    world.record(3);
    reach = world.etcd.revision;
  }

  private void rollBack(long to) {
    world.etcd.backTo(to);
    world.etcd.term++;
  }

  /** The next backup is what a restore begins with, and has nothing of the previous history. */
  private BackupView goesOn() throws Exception {
    world.timing.pass(Duration.ofMinutes(1));
    BackupView made = world.node().service().make(false, line -> {});
    assertEquals(made.id(), offered());
    new Soundness(world, World.URL).assertOffered(made.revision(), "after the roll-back");
    world.record(1);
    assertEquals(made.id() + "@" + world.etcd.revision, offered());
    new Soundness(world, World.URL).assertGoesOn("after the roll-back");
    assertEquals(
        first.id() + "@" + reach,
        world.node().service().find(first.id() + "@" + reach, null).id(),
        "what was before stays");
    return made;
  }

  private void needsAnOrder() throws Exception {
    String stored = offered();
    world.backup();
    assertEquals(stored, offered());
    world.node().service().make(true, line -> {});
    goesOn();
  }

  private String offered() throws Exception {
    return world.node().offers().newest().orElseThrow().id();
  }

  @Test
  void changesAfterAContradictedBackupAreLeftOut() throws Exception {
    world.timing.pass(Duration.ofMinutes(1));
    String bad = world.backup().id();
    // The previous chain gets one more chunk before the recording moves on.
    world.record(1);
    reach = world.etcd.revision;
    world.record(2);
    assertEquals(bad + "@" + world.etcd.revision, offered());
    try (Catalog catalog = new Catalog(world.stores.open(World.URL), new CatalogCache())) {
      catalog.update(bad, entry -> entry.contradicted("a"));
    }
    assertEquals(first.id() + "@" + reach, offered());

    Replication standby = world.node().replication();
    Replication.Tail tail = standby.tail(World.URL, standby.history(World.URL, first.id()));
    assertEquals(Optional.empty(), tail.after(reach, true));
    new Soundness(world, World.URL).assertGoesOn("after the mark");
  }

  @Test
  void aRevisionBelowTheChainsReachIsKeptApartUntilAnOrder() throws Exception {
    rollBack(first.revision());
    world.etcd.set("new", "1");
    world.node().service().make(false, line -> {});
    while (world.etcd.revision <= reach) {
      world.change();
    }
    world.backup();
    assertEquals(first.id() + "@" + reach, offered());
    world.node().service().make(true, line -> {});
    goesOn();
  }

  @Test
  void aHigherRevisionOfAnotherHistoryIsBackedUp() throws Exception {
    rollBack(first.revision());
    while (world.etcd.revision <= reach) {
      world.etcd.set("new", "value " + world.etcd.revision);
    }
    needsAnOrder();
  }

  @Test
  void aCompanionLeavesATimelineWhoseLastRevisionHasOtherChanges() {
    world.companion = true;
    world.recorder().turn(true);
    assertEquals(0, world.rollbacks.size());
    rollBack(first.revision());
    while (world.etcd.revision <= reach) {
      world.etcd.set("new", "value " + world.etcd.revision);
    }

    world.recorder().turn(true);

    assertEquals(1, world.rollbacks.size());
  }

  @Test
  void changesFollowAnOrderedTimelineInTheNextTurns() throws Exception {
    rollBack(first.revision());
    world.deltaInterval = Duration.ofSeconds(2);
    BackupNode node = world.node();
    node.service().make(false, line -> {});
    node.start();
    world.timing.pass(Duration.ofSeconds(20));

    String ordered = node.service().make(true, line -> {}).id();
    world.change();
    world.timing.pass(Duration.ofSeconds(6));

    assertEquals(ordered + "@" + world.etcd.revision, offered());
    node.close();
  }

  @Test
  void theChainOfThePreviousBackupCountsForTheNewest() throws Exception {
    Soundness sound = new Soundness(world, World.URL);
    sound.assertGoesOn("after its chain");
    // The chain of the previous backup goes on until the recorder has found the new one.
    Recorder recorder = world.recorder();
    recorder.turn(true);
    BackupView second = world.backup();
    world.change();
    recorder.turn(true);
    assertEquals(second.id() + "@" + world.etcd.revision, offered());
    sound.assertOffered(world.etcd.revision, "by the chain of the former");
    sound.assertGoesOn("over the chain of the former");
  }

  /** Not even when the revision that it waited for has been reached. */
  @Test
  void nothingIsRecordedAfterALowerRevision() throws Exception {
    rollBack(first.revision());
    world.change();
    Recorder recorder = world.recorder();
    recorder.turn(true);

    assertTrue(world.backupWanted);
    String problem = world.problems.get(world.problems.size() - 1);
    assertTrue(problem.contains("etcd is only at revision " + world.etcd.revision), problem);
    while (world.etcd.revision <= reach + 2) {
      world.etcd.set("new", "value " + world.etcd.revision);
    }
    recorder.turn(true);
    assertEquals(first.id() + "@" + reach, offered());
    needsAnOrder();
  }

  @Test
  void nothingOfAnotherHistoryFollowsABackupWithoutChanges() throws Exception {
    String base = world.backup().id();
    long revision = world.etcd.revision;
    rollBack(reach);
    while (world.etcd.revision < revision + 2) {
      world.etcd.set("new", "value " + world.etcd.revision);
    }
    Recorder recorder = world.recorder();
    recorder.turn(true);
    recorder.turn(true);

    assertTrue(world.backupWanted);
    String problem = world.problems.get(world.problems.size() - 1);
    assertTrue(problem.contains("etcd has a different history there"), problem);
    assertEquals(base, offered());
    needsAnOrder();
  }
}
