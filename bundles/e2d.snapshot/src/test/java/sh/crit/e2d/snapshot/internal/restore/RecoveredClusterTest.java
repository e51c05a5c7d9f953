package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.internal.snapshot.StoredHistory.FullBackup;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.catalog.UserChanges;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** An earlier e2d makes the first backup after a recovery, and begins no timeline with it. */
class RecoveredClusterTest {
  @TempDir Path dir;
  private Bench bench;
  private BackupView before;
  private BackupView after;

  @BeforeEach
  void recover() throws Exception {
    bench = new Bench(dir);
    bench.etcd.authVersion = 7;
    bench.backup(bench.node(), 5);
    before = bench.backup(bench.node(), 6);
    bench.etcd.term += RestoreTime.TERM_BUMP;
    bench.etcd.authVersion = 5;
    after = bench.backup(bench.node(), RestoreTime.BUMP);
    Path sidecar = bench.history(after.id(), ".json");
    Files.writeString(sidecar, Sidecars.withoutTimeline(Files.readString(sidecar)));
  }

  @Test
  void theHistoryOfTheKeysHasATimelineOnEachSide() throws Exception {
    bench.backup(bench.node(), RestoreTime.BUMP + 1);

    try (StoredHistory.Reading reading = bench.node().history().own(bench.etcd.clusterId, 99)) {
      List<Long> timelines = reading.backups().stream().map(FullBackup::timeline).toList();
      assertEquals(4, timelines.size());
      assertEquals(timelines.get(0), timelines.get(1));
      assertNotEquals(timelines.get(1), timelines.get(2));
      assertEquals(timelines.get(2), timelines.get(3));
    }
  }

  /** The recovery has lost a change of the users, so their version has fallen. */
  @Test
  void usersFromBeforeTheJumpArePreviousOnes() throws Exception {
    try (Catalog catalog = new Catalog(bench.stores.open(bench.url()), new CatalogCache())) {
      Entry base = catalog.listing().entry(before.id()).orElseThrow();
      Entry later = catalog.listing().entry(after.id()).orElseThrow();
      Listing listing = catalog.listing();
      Origin was = base.origin();
      assertEquals(was.timeline().number(), later.origin().timeline().number());

      assertEquals(
          Optional.of(new UserChanges.Found(Long.MAX_VALUE, 5)),
          UserChanges.after(catalog, listing, base, Set.of(), Optional.empty()));
      assertEquals(
          Optional.empty(), UserChanges.after(catalog, listing, later, Set.of(), Optional.empty()));
    }
  }

  @Test
  void theLastBackupWithTheLostWritesIsNotThinnedOut() throws Exception {
    bench.retention = new RetentionPolicy(Duration.ZERO, Duration.ZERO, Duration.ofDays(30), 1);

    BackupView last = bench.backup(bench.node(), RestoreTime.BUMP + 1);

    assertEquals(
        List.of(last.id(), before.id()),
        bench.node().service().list().stream().map(BackupView::id).toList());
  }

  @Test
  void aStandbyCanTellTheJump() throws Exception {
    long previous = bench.node().replication().term(bench.url(), before.id());
    long later = bench.node().replication().term(bench.url(), after.id());

    assertTrue(previous > 0);
    assertEquals(previous + RestoreTime.TERM_BUMP, later);
  }
}
