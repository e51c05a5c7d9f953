package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The database is too large for a hash, so only the recorded changes tell the disks apart. */
@ExtendWith(Quiet.class)
class CompanionRollbackTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyTheRightDiskEndsARollback(boolean rightDisk) throws Exception {
    SharedStore store = new SharedStore(dir, new Random(1));
    SiteData old = SiteData.of(new ModelEtcd.State(1, 1, Map.of()), "").with("a");
    Site site = new Site("production", 3, old, store);
    site.companions = true;
    site.records = true;
    site.large = true;
    boot(store, site, old);
    site.data = site.data.with("b");
    store.clock.pass(Duration.ofMinutes(1));
    site.nodes.get(0).backups.service().make(false, line -> {});
    SiteData right = site.data;
    boot(store, site, old);

    boot(store, site, rightDisk ? right.with("c") : site.data.with("x").with("y"));

    assertEquals(
        rightDisk ? Set.of("a", "b", "c") : Set.of("a", "b"), store.restore().keys().keySet());
    assertEquals(rightDisk, site.nodes.get(0).backups.service().state().problem().isEmpty());
  }

  /**
   * Companions that stand by meet a hidden rollback, and a second cluster meets an emptied store.
   */
  @ParameterizedTest
  @ValueSource(longs = {8463, 8603})
  void noNodeCallsDivergedWritesStored(long seed) {
    assertDoesNotThrow(
        () -> new HistorySchedule(seed, dir).play(List.of(HistorySchedule.Step.values())));
  }

  private static void boot(SharedStore store, Site site, SiteData data) {
    site.powerOff();
    site.data = data;
    site.powerOn();
    store.clock.pass(Duration.ofMinutes(3));
  }
}
