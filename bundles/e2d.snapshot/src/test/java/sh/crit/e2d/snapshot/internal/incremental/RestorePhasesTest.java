package sh.crit.e2d.snapshot.internal.incremental;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/** A real restore reports each of its phases. */
class RestorePhasesTest {
  @TempDir Path dir;

  @Test
  void eachPhaseIsReportedToItsEnd() throws Exception {
    try (DeltaBench bench = new DeltaBench(dir, false)) {
      Recorder recorder = bench.recorder();
      bench.backup();
      bench.etcd.put("a", "1");
      bench.catchUp(recorder);
      recorder.turn(false);
      List<String> lines = new ArrayList<>();
      AtomicLong time = new AtomicLong();
      RestoreMeter meter =
          new RestoreMeter(
              "", "", lines::add, () -> time.addAndGet(Duration.ofSeconds(5).toNanos()));

      Backups backups = bench.node().offers();
      backups.fetch(backups.newest(meter).orElseThrow().id(), dir.resolve("db"), meter);
      assertEquals(
          List.of(
              "checking the changes (100 %)",
              "downloading the backup (100 %)", "applying the changes (100 %)"),
          lines.stream()
              .filter(line -> line.endsWith("(100 %)"))
              .map(line -> line.substring(line.indexOf(": ") + 2))
              .distinct()
              .toList());

      Snapshots service = bench.node.service();
      List<RestoreView> shown = new ArrayList<>();
      service.unpack("", null, dir.resolve("to"), line -> shown.addAll(service.unpacking()));
      assertEquals(dir.resolve("to").toString(), shown.get(0).to());
      assertEquals(List.of(), service.unpacking());
    }
  }
}
