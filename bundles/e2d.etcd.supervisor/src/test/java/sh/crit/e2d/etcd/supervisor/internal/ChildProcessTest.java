package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.FutureTask;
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
  void noticesTheEndOfOneThatAnEarlierE2dStarted() throws Exception {
    Process shell = new ProcessBuilder("sh", "-c", "sleep 120 >/dev/null 2>&1 & echo $!").start();
    assertNoticed(ProcessHandle.of(Long.parseLong(shell.inputReader().readLine())).orElseThrow());
  }

  private static void assertNoticed(ProcessHandle handle) throws Exception {
    try {
      ChildProcess process = ChildProcess.found(handle);
      assertFalse(process.awaitEnd(Duration.ofMillis(300)));
      FutureTask<Boolean> ended = new FutureTask<>(() -> process.awaitEnd(Duration.ofHours(1)));
      Thread waiter = new Thread(ended);
      waiter.start();
      await().until(() -> waiter.getState() == Thread.State.TIMED_WAITING);
      process.kill();

      assertTrue(ended.get());
    } finally {
      handle.destroyForcibly();
    }
  }
}
