package sh.crit.e2d.etcd.internal.process;

import static java.util.concurrent.CompletableFuture.delayedExecutor;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The end of an adopted process is noticed when it happens, however long one would wait. */
@Timeout(60)
class ChildProcessTest {
  @Test
  void noticesTheEndOfOneThatTheLauncherStarted() throws Exception {
    assertNoticed(new ProcessBuilder("sleep", "120").start().toHandle());
  }

  @Test
  void noticesTheEndOfOneThatAnEarlierApplianceStarted() throws Exception {
    Process shell = new ProcessBuilder("sh", "-c", "sleep 120 >/dev/null 2>&1 & echo $!").start();
    assertNoticed(ProcessHandle.of(Long.parseLong(shell.inputReader().readLine())).orElseThrow());
  }

  private static void assertNoticed(ProcessHandle handle) throws Exception {
    try {
      ChildProcess process = ChildProcess.found(handle);
      assertFalse(process.awaitEnd(Duration.ofMillis(300)));
      var unused = CompletableFuture.runAsync(process::kill, delayedExecutor(300, MILLISECONDS));
      assertTrue(process.awaitEnd(Duration.ofHours(1)));
    } finally {
      handle.destroyForcibly();
    }
  }
}
