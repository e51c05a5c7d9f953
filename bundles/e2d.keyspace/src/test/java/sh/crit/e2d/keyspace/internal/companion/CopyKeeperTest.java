package sh.crit.e2d.keyspace.internal.companion;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.data.internal.RecordReader;
import sh.crit.e2d.keyspace.internal.past.PastBench;
import sh.crit.e2d.testkit.etcd.RealEtcd;

class CopyKeeperTest {
  private static final long GIB = 1 << 30;

  private long nanos;

  @Test
  void aLargeBacklogIsTakenFromTheNextBackupAndNotFromEtcd(@TempDir Path dir) throws Exception {
    try (PastBench bench = new PastBench(dir);
        CopyKeeper keeper =
            new CopyKeeper(
                RecordReader::new,
                bench.changes(),
                dir.resolve("copy"),
                Instant::now,
                this::tick)) {
      long first = bench.write("a=1");
      bench.backUp();
      for (int i = 0; i < 130; i++) {
        bench.write("a=" + i);
      }
      assertFalse(turn(bench, keeper), "it does not watch");
      assertEquals(first, keeper.copy().orElseThrow().revision());

      String next = bench.backUp();
      long last = bench.write("a");
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInSameThread()
          .untilAsserted(
              () -> {
                assertTrue(turn(bench, keeper), "it watches");
                assertEquals(last, keeper.copy().orElseThrow().revision());
              });
      assertEquals(next, keeper.copy().orElseThrow().backup().id());
    }
  }

  private long tick() {
    nanos += Duration.ofMillis(1400).toNanos();
    return nanos;
  }

  /** Takes a turn in which the database seems to have grown by a gigabyte. */
  private static boolean turn(PastBench bench, CopyKeeper keeper) throws E2dException {
    RealEtcd.Status now = bench.etcd.status();
    return keeper.turn(
        bench.history(),
        new CopyKeeper.Present(
            now.clusterId(),
            bench.etcd.clientUrl,
            now.memberId(),
            now.revision(),
            GIB,
            Instant.now()));
  }
}
