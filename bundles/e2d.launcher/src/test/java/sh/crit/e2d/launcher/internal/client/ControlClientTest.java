package sh.crit.e2d.launcher.internal.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.launcher.internal.process.FakeProcesses;
import sh.crit.e2d.spi.command.Call;

class ControlClientTest {
  private static final Duration BRIEF = Duration.ofMillis(200);
  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir Path directory;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  void sendsTheCommandAndCopiesTheAnswer() throws Exception {
    try (FakeControlSocket e2d =
        new FakeControlSocket(
            files().controlSocket(),
            (request, to) -> {
              FakeControlSocket.frame(to, 1, "one ");
              FakeControlSocket.frame(to, 2, "oh");
              FakeControlSocket.frame(to, 1, "twö");
              FakeControlSocket.exit(to, 1);
            })) {
      assertEquals(1, call("explain", "-n", "2"));
      assertEquals("one twö", out.toString(StandardCharsets.UTF_8));
      assertEquals("oh", err.toString(StandardCharsets.UTF_8));
      assertEquals(
          List.of(new FakeControlSocket.Request("command", true, List.of("explain", "-n", "2"))),
          e2d.requests());
    }
  }

  @Test
  void reportsThatNoE2dRuns() {
    E2dException wrong = assertThrows(E2dException.class, () -> call("status"));
    assertEquals(ErrorCode.NOT_RUNNING, wrong.code());
    assertEquals(
        "e2d is not running for " + files().dataDir() + "; bin/start starts it",
        wrong.getMessage());
  }

  @Test
  void ignoresASocketLeftByACrash() throws Exception {
    new FakeControlSocket(files().controlSocket(), (request, to) -> {}).close();
    assertTrue(Files.exists(files().controlSocket()));
    E2dException wrong = assertThrows(E2dException.class, () -> call("status"));
    assertEquals(ErrorCode.NOT_RUNNING, wrong.code());
  }

  @Test
  void distinguishesAnE2dThatDoesNotListenYet() throws Exception {
    Files.createDirectories(files().home());
    long self = ProcessHandle.current().pid();
    ProcessRecord.of(self).orElseThrow().write(files().e2dPid());
    E2dException wrong = assertThrows(E2dException.class, () -> call("status"));
    assertEquals(ErrorCode.UNREACHABLE, wrong.code());
    assertTrue(wrong.getMessage().contains("runs (process " + self + ")"), wrong.getMessage());
  }

  @Test
  @Timeout(60)
  void givesANewE2dTimeToListen() throws Exception {
    Process young = new ProcessBuilder("sleep", "600").start();
    try {
      Files.createDirectories(files().home());
      ProcessRecord.of(young.pid()).orElseThrow().write(files().e2dPid());
      FutureTask<Integer> code = new FutureTask<>(this::askStatus);
      Thread asker = new Thread(code);
      asker.start();
      // It pauses once its first attempt has failed.
      await().until(() -> asker.getState() == Thread.State.TIMED_WAITING);
      try (FakeControlSocket e2d =
          new FakeControlSocket(
              files().controlSocket(), (request, to) -> FakeControlSocket.exit(to, 0))) {
        assertEquals(0, code.get());
        assertEquals(1, e2d.requests().size());
      }
    } finally {
      young.destroyForcibly().waitFor();
    }
  }

  private int askStatus() throws E2dException {
    return new ControlClient(files(), ClientTimeouts.USUAL, false, Call.Editor.NONE)
        .call(List.of("status"), true, out, err);
  }

  @Test
  void endWithoutAnExitCodeIsAFailure() throws Exception {
    try (FakeControlSocket e2d =
        new FakeControlSocket(
            files().controlSocket(), (request, to) -> FakeControlSocket.frame(to, 1, "half"))) {
      E2dException wrong = assertThrows(E2dException.class, () -> call("members"));
      assertEquals(ErrorCode.UNREACHABLE, wrong.code());
      assertEquals("e2d exited before it answered", wrong.getMessage());
      assertEquals(1, e2d.requests().size());
    }
  }

  @Test
  @Timeout(60)
  void doesNotWaitIfTheRequestIsNotAccepted() throws Exception {
    recordThisProcess();
    CountDownLatch asked = new CountDownLatch(1);
    try (FakeControlSocket e2d =
        new FakeControlSocket(files().controlSocket(), (request, to) -> hold(asked))) {
      E2dException wrong =
          assertThrows(E2dException.class, () -> impatient(Duration.ofSeconds(3), "status"));
      asked.countDown();
      await().untilAsserted(() -> assertEquals(1, e2d.requests().size()));
      assertEquals(ErrorCode.UNREACHABLE, wrong.code());
      String pid = "(process " + ProcessHandle.current().pid() + ")";
      assertTrue(wrong.getMessage().contains(pid + " does not answer"), wrong.getMessage());
      assertTrue(wrong.getMessage().contains("--timeout"), wrong.getMessage());
    }
  }

  @Test
  @Timeout(60)
  void reportsThatTheRequestWasAccepted() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    try (FakeControlSocket e2d =
        new FakeControlSocket(
            files().controlSocket(),
            (request, to) -> {
              FakeControlSocket.frame(to, 1, "");
              to.flush();
              hold(asked);
            })) {
      E2dException wrong = assertThrows(E2dException.class, () -> impatient(LONG, "members"));
      asked.countDown();
      assertEquals(1, e2d.requests().size());
      assertTrue(wrong.getMessage().contains("has accepted the request"), wrong.getMessage());
    }
  }

  @Test
  @Timeout(60)
  void shutdownHasNoTimeLimit() throws Exception {
    try (FakeControlSocket e2d =
        new FakeControlSocket(
            files().controlSocket(),
            (request, to) -> {
              FakeControlSocket.frame(to, 1, "");
              to.flush();
              // Longer than the client waits for other answers.
              hold(new CountDownLatch(1), Duration.ofMillis(400));
              FakeControlSocket.exit(to, 0);
            })) {
      new ControlClient(files(), new ClientTimeouts(LONG, BRIEF), false, Call.Editor.NONE)
          .shutdown();
      assertEquals(List.of("shutdown", "--yes"), e2d.requests().get(0).command());
    }
  }

  private static void hold(CountDownLatch latch) {
    hold(latch, Duration.ofMinutes(1));
  }

  private static void hold(CountDownLatch latch, Duration timeout) {
    try {
      latch.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private int impatient(Duration untilTaken, String command) throws E2dException {
    return new ControlClient(
            files(), new ClientTimeouts(untilTaken, BRIEF), false, Call.Editor.NONE)
        .call(List.of(command), false, out, err);
  }

  private void recordThisProcess() throws Exception {
    Files.createDirectories(files().home());
    ProcessRecord.of(ProcessHandle.current().pid()).orElseThrow().write(files().e2dPid());
  }

  @Test
  void reportsAnE2dWhoseFilesWereDeleted() throws Exception {
    try (FakeProcesses processes = new FakeProcesses()) {
      Process e2d = processes.e2d(directory, files());
      E2dException wrong = assertThrows(E2dException.class, () -> call("status"));
      assertEquals(ErrorCode.UNREACHABLE, wrong.code());
      assertTrue(wrong.getMessage().contains("process " + e2d.pid()), wrong.getMessage());
      assertTrue(wrong.getMessage().contains("were deleted"), wrong.getMessage());
    }
  }

  @Test
  void namesAnEtcdWithoutItsE2d() throws Exception {
    try (FakeProcesses processes = new FakeProcesses()) {
      Process etcd = processes.etcd(files());
      E2dException wrong = assertThrows(E2dException.class, () -> call("status"));
      assertEquals(ErrorCode.NOT_RUNNING, wrong.code());
      assertTrue(wrong.getMessage().contains("process " + etcd.pid()), wrong.getMessage());
    }
  }

  private int call(String... command) throws E2dException {
    return new ControlClient(files()).call(List.of(command), true, out, err);
  }

  private NodeFiles files() {
    return new NodeFiles(directory.resolve("node"));
  }
}
