package sh.crit.e2d.vitals.internal.local;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.cluster.Measurements.Disk;
import sh.crit.e2d.internal.cluster.Measurements.Timers;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.testkit.disk.TinyDisk;

class DiskProbeTest {
  @TempDir Path dir;

  @Test
  void doesNotCreateALostDirectory() throws IOException {
    NodeFiles files = new NodeFiles(dir);
    DiskProbe probe = new DiskProbe(files, Timers.DEFAULT, () -> 0);
    for (int i = 0; i < 3; i++) {
      probe.measure(true);
    }
    assertEquals(Disk.NONE, probe.disk());

    Files.createDirectory(files.home());
    for (int i = 0; i < 3; i++) {
      probe.measure(true);
    }
    assertTrue(probe.disk().syncMillis() > 0);
    assertFalse(Files.exists(files.member()));
  }

  @Test
  void aDiskWithTooLittleSpaceToStartEtcdFailsAlthoughItTakesWrites() throws Exception {
    try (TinyDisk disk = TinyDisk.of(4, dir)) {
      NodeFiles files = new NodeFiles(disk.root());
      Files.createDirectory(files.home());
      DiskProbe probe = new DiskProbe(files, Timers.DEFAULT, () -> 0);
      probe.measure(true);
      probe.measure(true);
      assertEquals("", probe.disk().failure());

      probe.measure(false);
      probe.measure(false);
      assertEquals("No space left for etcd", probe.disk().failure());
    }
  }

  @Test
  void tellsOfAWriteThatWaits() throws Exception {
    NodeFiles files = new NodeFiles(dir);
    Path pipe = Files.createDirectory(files.home()).resolve("sync-probe.tmp");
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    AtomicLong now = new AtomicLong();
    DiskProbe probe = new DiskProbe(files, Timers.DEFAULT, () -> now.addAndGet(1000));
    Thread writer = new Thread(() -> probe.measure(false));
    writer.start();
    try {
      await().until(() -> probe.disk().stalledMillis() >= 2000);
    } finally {
      Files.newInputStream(pipe).close();
      writer.join();
    }
    assertEquals(0, probe.disk().stalledMillis());
  }
}
