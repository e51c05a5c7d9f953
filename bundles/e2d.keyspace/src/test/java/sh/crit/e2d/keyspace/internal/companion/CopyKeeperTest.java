package sh.crit.e2d.keyspace.internal.companion;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.data.internal.RecordReader;
import sh.crit.e2d.keyspace.internal.past.PastBench;
import sh.crit.e2d.testkit.etcd.RealEtcd;

class CopyKeeperTest {
  private static final long GIB = 1 << 30;

  private long nanos;

  @Test
  void aLargeBacklogIsTakenFromTheNextBackupAndNotFromEtcd(@TempDir Path dir) throws Exception {
    try (PastBench bench = new PastBench(dir);
        CopyKeeper keeper = keeper(bench, dir)) {
      long first = bench.write("a=1");
      bench.backUp();
      for (int i = 0; i < 130; i++) {
        bench.write("a=" + i);
      }
      assertFalse(keeper.turn(bench.history(), grown(bench)), "it does not watch");
      assertEquals(first, keeper.copy().orElseThrow().revision());

      String next = bench.backUp();
      long last = bench.write("a");
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInSameThread()
          .untilAsserted(() -> {
            assertTrue(keeper.turn(bench.history(), grown(bench)), "it watches");
            assertEquals(last, keeper.copy().orElseThrow().revision());
          });
      assertEquals(next, keeper.copy().orElseThrow().backup().id());
    }
  }

  @Test
  void aStaleCopyTellsItsCauseUntilANewBackupReplacesIt(@TempDir Path dir) throws Exception {
    try (PastBench bench = new PastBench(dir);
        CompanionRecords records =
            new CompanionRecords(
                Optional.empty(),
                RecordReader::new,
                keeper(bench, dir),
                () -> Optional.of(grown(bench)),
                Instant::now)) {
      bench.write("a=1");
      bench.backUp();
      bench.write("b=1", "b=2");
      bench.compact();
      long deletion = bench.write("a");
      turnUntil(bench, records, () -> records.notes().toString().contains("compacted"));

      bench.backUp();
      turnUntil(bench, records, () -> records.extent().revision() == deletion);
      assertFalse(records.notes().toString().contains("compacted"), records.notes()::toString);
    }
  }

  private static void turnUntil(PastBench bench, CompanionRecords records, Callable<Boolean> done) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInSameThread()
        .until(() -> {
          records.turn(Optional.of(bench.history()));
          return done.call();
        });
  }

  private CopyKeeper keeper(PastBench bench, Path dir) {
    return new CopyKeeper(
        RecordReader::new, bench.changes(), dir.resolve("copy"), Instant::now, this::tick);
  }

  private long tick() {
    nanos += Duration.ofMillis(1400).toNanos();
    return nanos;
  }

  /** The cluster with a database that seems to have grown by a gigabyte. */
  private static CopyKeeper.Present grown(PastBench bench) {
    RealEtcd.Status now = bench.etcd.status();
    return new CopyKeeper.Present(
        now.clusterId(), bench.etcd.clientUrl, now.memberId(), now.revision(), GIB, Instant.now());
  }
}
