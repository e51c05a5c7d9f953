package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/** Backups and changes were stored while the clock was ten hours ahead. */
@ExtendWith(Quiet.class)
class CorrectedClockTest {
  private static final Duration AHEAD = Duration.ofHours(10);

  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private Recorder recorder;
  private BackupView first;
  private Instant before;
  private long lastGood;
  private Instant during;

  @BeforeEach
  void record() throws Exception {
    world = new World(dir, EveryStepTest.forms().get(0));
    first = world.backup();
    recorder = world.recorder();
    before = write();
    write();
    lastGood = world.etcd.revision;
  }

  /** Writes and records, and returns a time between this write and the next. */
  private Instant write() {
    world.change();
    recorder.turn(true);
    Instant then = world.timing.instant();
    world.timing.pass(Duration.ofMinutes(1));
    return then;
  }

  private BackupView backUp() throws E2dException {
    BackupView made = world.node().service().make(false, line -> {});
    recorder.noteNewBackup();
    recorder.turn(true);
    return made;
  }

  private void runAhead(boolean backup) throws E2dException {
    world.timing.set(AHEAD);
    write();
    if (backup) {
      backUp();
    }
    during = write().minus(AHEAD);
    world.timing.set(Duration.ZERO);
  }

  private BackupOutlook.Restorable restorable() {
    BackupNode node = world.node();
    node.service().outlook(Duration.ZERO, Duration.ZERO);
    world.timing.pass(Duration.ZERO);
    return node.service().outlook(Duration.ofDays(1), Duration.ZERO).restorable().orElseThrow();
  }

  private long revisionAt(Instant time) throws E2dException {
    return world.node().service().find("", time).revision();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void statusOffersNoTimeOfTheWrongClock(boolean backup) throws Exception {
    runAhead(backup);
    String to = restorable().toTime();
    assertTrue(to.isEmpty() || Instant.parse(to).isBefore(during), to);
    BackupNode node = world.node();
    node.service().list();
    assertEquals(first.time(), node.service().state().currentTime());

    BackupView renewed = backUp();
    Instant last = write();
    for (Duration later : List.of(Duration.ZERO, AHEAD.multipliedBy(2))) {
      world.timing.pass(later);
      assertFalse(Instant.parse(restorable().fromTime()).isBefore(Instant.parse(renewed.time())));
      assertFalse(Instant.parse(restorable().toTime()).isAfter(last), restorable().toTime());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTimeIsFoundOrRefused(boolean backup) throws Exception {
    runAhead(backup);
    assertThrows(E2dException.class, () -> revisionAt(world.timing.instant()));
    write();
    backUp();
    Instant after = write();
    long revision = world.etcd.revision;
    write();

    for (Duration later : List.of(Duration.ZERO, AHEAD.multipliedBy(2))) {
      world.timing.pass(later);
      assertEquals(lastGood - 3, revisionAt(before));
      assertEquals(revision, revisionAt(after));
      String refused = assertThrows(E2dException.class, () -> revisionAt(during)).getMessage();
      assertTrue(
          refused.contains("clock") && refused.contains(first.id() + "@" + lastGood), refused);
    }
    assertEquals(world.etcd.revision, world.node().offers().newest().orElseThrow().revision());
  }

  @Test
  void aClusterWithoutWritesGetsOneBackupWithTheRightTime() throws Exception {
    world.timing.set(AHEAD);
    world.backup();
    world.timing.set(Duration.ZERO);
    for (int turn = 0; turn < 3; turn++) {
      backUp();
      assertEquals(3, world.list().size());
    }
  }

  @Test
  void aClusterThatWasRestoredFromAnEarlierBackupTakesTheStore() throws Exception {
    runAhead(true);
    world.etcd.restored(world.etcd.at(first.revision()));
    Path marker = new NodeFiles(dir.resolve("data")).restoreMarker();
    Files.createDirectories(marker.getParent());
    Files.writeString(
        marker,
        "{\"backup\": \"%s\", \"time\": \"%s\"}".formatted(first.id(), world.timing.instant()));
    assertEquals(world.backup().id(), world.node().offers().newest().orElseThrow().id());
  }

  @Test
  void theHistoryFindsTheTimesAfterTheNextBackup() throws Exception {
    world.timing.set(AHEAD);
    for (int i = 0; i < 9; i++) {
      write();
    }
    world.timing.set(Duration.ZERO);
    backUp();
    Instant after = write();
    try (StoredHistory.Reading history =
        world.node().history().own(world.etcd.clusterId, world.etcd.revision)) {
      assertEquals(world.etcd.revision, history.revisionAt(after));
    }
  }

  @Test
  void aBackupByAClockThatWasYearsBehindIsNotTakenForAnEarlierOne() throws Exception {
    world.timing.set(Duration.ofDays(-1000));
    world.backup();
    world.timing.set(Duration.ZERO);
    assertEquals(lastGood - 3, revisionAt(before));
    assertEquals(first.time(), restorable().fromTime());
  }

  @Test
  void theyDoNotTakeThePlaceOfTheLatestBackups() throws Exception {
    world.timing.set(Duration.ofDays(400));
    for (int i = 0; i < 3; i++) {
      world.backup();
    }
    world.timing.set(Duration.ZERO);
    List<String> latest = List.of(world.backup().id(), world.backup().id(), world.backup().id());
    world.timing.pass(Duration.ofHours(2));
    world.node().service().prune(false);
    assertTrue(world.list().stream().map(BackupView::id).toList().containsAll(latest));
  }
}
