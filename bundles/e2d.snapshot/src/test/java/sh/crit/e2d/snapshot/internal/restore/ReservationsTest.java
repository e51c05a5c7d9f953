package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** A backup whose restore has begun is not deleted while any node may still fetch it. */
class ReservationsTest {
  @TempDir Path dir;

  private static List<Long> revisions(BackupNode node) throws Exception {
    return node.service().list().stream().map(BackupView::revision).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void retentionDeletesItOnlyADayLater(boolean fetched) throws Exception {
    Bench bench = new Bench(dir);
    BackupNode node = bench.node();
    String wanted = bench.backup(node, 10).id();
    for (int revision = 11; revision < 15; revision++) {
      bench.backup(node, revision);
    }
    if (fetched) {
      node.offers().fetch(wanted, dir.resolve("unpacked"));
    } else {
      node.offers().probe(wanted, dir.resolve("unpacked"));
    }
    bench.timing.pass(Duration.ofHours(23));

    bench.backup(node, 20);
    assertEquals(List.of(20L, 14L, 13L, 10L), revisions(node));

    bench.timing.pass(Duration.ofHours(1));
    bench.backup(node, 21);
    assertEquals(List.of(21L, 20L, 14L), revisions(node));
  }

  /** The first backup after the restore adds it to the catalog, under another ID. */
  @Test
  void anotherProgramsBackupIsReservedToo() throws Exception {
    Bench bench = new Bench(dir);
    BackupNode node = bench.node();
    Files.write(bench.newest(), bench.etcd.snapshotBytes());
    Files.setLastModifiedTime(
        bench.newest(), FileTime.from(bench.timing.instant().minus(Duration.ofDays(40))));
    String wanted = node.offers().newest().orElseThrow().id();
    node.offers().fetch(wanted, dir.resolve("unpacked"));
    bench.etcd.revision = 10;
    node.service().make(true, line -> {});
    for (int revision = 11; revision < 15; revision++) {
      bench.backup(node, revision);
    }

    node.offers().fetch(wanted, dir.resolve("unpacked-later"));

    assertTrue(Files.exists(dir.resolve("unpacked-later")));
  }
}
