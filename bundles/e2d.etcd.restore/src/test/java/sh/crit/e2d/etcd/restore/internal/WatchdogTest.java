package sh.crit.e2d.etcd.restore.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The work of a restore may take any time, as long as it goes on. */
@Tag("long")
@Timeout(120)
class WatchdogTest {
  private static final Duration PATIENCE = Duration.ofMillis(500);

  @TempDir Path dir;

  @Test
  void endsAProcessThatDoesNothing() throws Exception {
    Process idle = new ProcessBuilder("cat").start();
    try {
      Watchdog watchdog = Watchdog.of(idle, PATIENCE);

      assertEquals(128 + 9, idle.waitFor());
      assertTrue(watchdog.verdict().orElseThrow().contains("made no progress"));
    } finally {
      idle.destroyForcibly();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"while :; do :; done", "while :; do printf %9000s x >file; read -t 0.05; done"})
  void leavesAProcessThatComputesOrWrites(String work) throws Exception {
    Process busy = new ProcessBuilder("bash", "-c", work).directory(dir.toFile()).start();
    try {
      Watchdog watchdog = Watchdog.of(busy, PATIENCE.multipliedBy(2));

      assertFalse(busy.waitFor(PATIENCE.multipliedBy(5).toMillis(), TimeUnit.MILLISECONDS));
      assertEquals(Optional.empty(), watchdog.verdict());
    } finally {
      busy.destroyForcibly();
    }
  }

  /** Beside its rival, the process gets a seventieth of a CPU, less than an idle etcd uses. */
  @Test
  void leavesAProcessThatWaitsForACpu() throws Exception {
    Process rival = computeOnOneCpu(0);
    Process starved = computeOnOneCpu(19);
    try {
      Watchdog watchdog = Watchdog.of(starved, PATIENCE);

      assertFalse(starved.waitFor(PATIENCE.multipliedBy(4).toMillis(), TimeUnit.MILLISECONDS));
      assertEquals(Optional.empty(), watchdog.verdict());
    } finally {
      rival.destroyForcibly();
      starved.destroyForcibly();
    }
  }

  private static Process computeOnOneCpu(int niceness) throws IOException {
    String first =
        Files.readString(Path.of("/proc/self/status"))
            .replaceAll("(?s).*Cpus_allowed_list:\\s*(\\d+).*", "$1");
    return new ProcessBuilder(
            "taskset", "-c", first, "nice", "-n" + niceness, "sh", "-c", "while :; do :; done")
        .start();
  }
}
