package sh.crit.e2d.snapshot.internal.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.testing.Bench;

class OtherKeyTest {
  @Test
  void aBackupCountsOnlyWhileAConfiguredKeyOpensIt(@TempDir Path dir) throws Exception {
    Bench bench = new Bench(dir);
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    bench.backup(bench.node(), 7);
    String other = Files.readString(SampleSnapshots.OTHER_KEY.orElseThrow());
    String old = Files.readString(SampleSnapshots.KEY.orElseThrow());
    Path keys = Files.writeString(dir.resolve("keys.pem"), other + old);
    bench.caKey = Optional.of(keys);
    Snapshots service = bench.node().service();
    assertEquals("", service.list().getFirst().problem());

    Files.writeString(keys, other);

    String problem = service.list().getFirst().problem();
    assertTrue(problem.contains("was encrypted with the key"), problem);
    assertEquals(problem, service.state().newest().problem());
    assertEquals("", service.state().provenTime());
  }
}
