package sh.crit.e2d.launcher.internal.node;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Other programs stand in for etcd, and this process for e2d. */
class StartWorkTest {
  private final List<Process> started = new ArrayList<>();
  private final StartWork work = new StartWork(ProcessHandle.current());
  private long now;

  @AfterEach
  void end() {
    started.forEach(Process::destroyForcibly);
  }

  private Readiness degraded(String... command) throws IOException {
    Process etcd = new ProcessBuilder(command).redirectOutput(Redirect.DISCARD).start();
    started.add(etcd);
    return new Readiness("{}", "a", "degraded", "", etcd.pid(), List.of(), List.of());
  }

  private boolean advances(Readiness status) {
    now += Duration.ofSeconds(2).toNanos();
    return work.advances(status, now);
  }

  @Test
  void anEtcdThatReadsAdvancesUnlessItEndsAgainAndAgain() throws IOException {
    for (int i = 0; i < 3; i++) {
      Readiness reading = degraded("cat", "/dev/zero");
      await().until(() -> advances(reading));
      end();
    }
    Readiness fourth = degraded("cat", "/dev/zero");
    await().during(Duration.ofMillis(300)).until(() -> !advances(fourth));
  }

  @Test
  void anEtcdThatWaitsDoesNot() throws IOException {
    Readiness waiting = degraded("sleep", "60");
    await().during(Duration.ofMillis(300)).until(() -> !advances(waiting));
  }
}
