package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.web.internal.FakeStore;

/** With an interval of 5 minutes, which promises 15. */
class BackupMonitorTest {
  private final FakeStore store = new FakeStore();
  private final SampleCluster cluster = new SampleCluster();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private boolean hangs;
  private BackupMonitor watch =
      new BackupMonitor(
          Duration.ofMinutes(5),
          false,
          call -> {
            if (!hangs) {
              call.run();
            }
          },
          () -> now);

  @BeforeEach
  void backUp() {
    write(10);
    store.stored = List.of(FakeStore.backup("b" + now, now, 10, "", ""));
    store.state = new Snapshots.State("file:///b", store.stored.get(0), "", "", "", "", "", 0, "");
  }

  private void write(long revision) {
    cluster.revision = revision;
    cluster.etcd(1, 1, 6, 10);
  }

  /** Looks once a minute; returns how late the backup is then. */
  private String after(int minutes, boolean alerting) {
    for (int i = 0; i < minutes; i++) {
      now = now.plusSeconds(60);
      watch.summarize(store, cluster.state(), false, alerting);
    }
    return watch.summarize(store, cluster.state(), false, alerting).late();
  }

  @Test
  void aClusterWithoutWritesNeedsNoBackupAndItsStoreIsLeftAlone() {
    assertEquals("", after(600, false));
    assertEquals(1, store.listed.get());

    write(11);
    assertEquals("", after(15, false));
    assertEquals(
        "the newest verified backup, of 2026-01-01T00:00:00Z, is older than the schedule allows",
        after(1, false));
  }

  @Test
  void theStoreCountsAndNotWhatTheNodeRemembers() {
    assertEquals("", after(30, true));

    store.stored = List.of();

    assertEquals("the store has no verified backup", after(21, true));
  }

  @Test
  void aBackupThatTheNodeHasNotSeenOfIsFoundBeforeAnyAlarm() {
    after(1, false);
    write(11);
    after(14, false);

    store.stored = List.of(FakeStore.backup("another node's", now, 11, "", ""));

    assertEquals("", after(2, false));
  }

  @Test
  void damagedBackupsAndThoseOfTheFutureDoNotCount() {
    write(11);
    store.stored =
        List.of(
            FakeStore.backup("future", now.plusSeconds(86_400), 11, "", ""),
            FakeStore.backup("bad", now, 11, "", "damaged"));

    assertEquals("the store has no verified backup", after(16, true));
  }

  @Test
  void theBackupsOfACloneDoNotCount() {
    write(11);
    String made = now.toString();
    store.stored =
        List.of(
            new BackupView(
                "clone", "", made, 99, 0, 0, "", "", "", "", "c1", "", made, "", "", "n1", true));

    assertEquals("the store has no verified backup", after(16, true));
  }

  @Test
  void aStoreThatFailsOrHangsProvesNothing() {
    after(1, true);
    store.failure = "refused";
    assertTrue(after(21, true).endsWith("the store cannot be read: refused"));

    store.failure = "";
    assertEquals("", after(5, true));
    hangs = true;
    assertTrue(after(25, true).endsWith("it does not answer"));
  }

  @Test
  void onlyTheStoreProvesThatNothingIsLate() {
    store.failure = "refused";
    after(1, true);
    assertFalse(watch.summarize(store, cluster.state(), false, true).proven());

    store.failure = "";
    after(5, true);
    assertTrue(watch.summarize(store, cluster.state(), false, true).proven());
  }

  @Test
  void waitingForTheFirstBackupIsNoFailure() {
    store.state =
        new Snapshots.State(
            "", null, "changes: " + BackupState.FIRST_BACKUP_AWAITED, "", "", "", "", 0, "");

    assertEquals("", watch.summarize(store, cluster.state(), false, true).failure());
  }

  @Test
  void overdueChangesAreLateAlthoughTheBackupIsNot() {
    assertEquals("", after(1, true));
    store.state = new Snapshots.State("", store.stored.get(0), "", "", "", "", "", 1, "not stored");

    assertEquals("not stored", after(1, true));
    assertFalse(watch.summarize(store, cluster.state(), false, true).proven());
  }

  @Test
  void withAutoCheckedChangesKeepThePromiseAlsoAfterARestart() {
    now = now.plus(Duration.ofHours(20));
    watch = new BackupMonitor(Duration.ofMinutes(5), true, Runnable::run, () -> now);
    write(11);
    for (int i = 0; i < 10; i++) {
      assertEquals("", after(5, true));
      store.state =
          new Snapshots.State("", store.stored.get(0), "", "", "", "", now.toString(), 0, "");
    }
    assertEquals("", after(15, true));
    assertTrue(after(1, true).endsWith("not been verified since 2026-01-01T20:50:00Z"));
  }

  @Test
  void onlyTheNodeInChargeJudges() {
    cluster.revision = 11;
    cluster.etcd(1, 2, 6, 10);

    assertEquals("", after(60, true));
    assertEquals(0, store.listed.get());
  }
}
