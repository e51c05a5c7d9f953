package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.binary.ProcessTable;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdExit.Reason;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;

/** e2d is stopped while it is starting etcd. */
@Tag("long")
class StopDuringStartTest {
  @TempDir Path dir;
  private TestNode node;
  private Path asked;
  private Path mayAnswer;

  @BeforeEach
  void makeNode() {
    node = new TestNode("a", dir.resolve("data"));
    node.flags = List.of();
    asked = dir.resolve("asked");
    mayAnswer = dir.resolve("may-answer");
  }

  @AfterEach
  void endProcesses() {
    node.close();
  }

  private Path script(String... lines) throws IOException {
    Path file = dir.resolve("etcd");
    Files.writeString(file, "#!/bin/sh\n" + String.join("\n", lines) + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    return file;
  }

  /** Reports its version only when the test allows it. */
  private Path slowToAnswer() throws IOException {
    return script(
        "if [ \"$1\" = --version ]; then",
        "  touch " + asked,
        "  while [ ! -e " + mayAnswer + " ]; do :; done",
        "fi",
        "exec " + EtcdBinaries.provided().etcd() + " \"$@\"");
  }

  private CompletableFuture<Optional<E2dException>> startElsewhere(EtcdSupervisor supervisor) {
    CompletableFuture<Optional<E2dException>> outcome = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> {
          try {
            supervisor.start(node.launch(Mode.BOOTSTRAP));
            outcome.complete(Optional.empty());
          } catch (E2dException e) {
            outcome.complete(Optional.of(e));
          } catch (RuntimeException e) {
            outcome.completeExceptionally(e);
          }
        });
    thread.start();
    await().atMost(TestNode.TIMEOUT).until(() -> Files.exists(asked));
    return outcome;
  }

  @Test
  void anEtcdStoppedBeforeItHandlesSignalsCountsAsStopped() throws Exception {
    // Like etcd in its first moments: a signal ends it with code 143, without a log entry.
    node.binary =
        script(
            "if [ \"$1\" = --version ]; then exec "
                + EtcdBinaries.provided().etcd()
                + " --version; fi",
            "while :; do :; done");
    EtcdSupervisor supervisor = node.supervisor();
    supervisor.start(node.launch(Mode.BOOTSTRAP));

    supervisor.stop(TestNode.TIMEOUT);

    EtcdExit exit = supervisor.state().lastExit().orElseThrow();
    assertEquals(new EtcdExit(Reason.STOPPED, 143, ""), exit);
  }

  @Test
  void aStopWaitsForTheStartInProgress() throws Exception {
    node.binary = slowToAnswer();
    EtcdSupervisor supervisor = node.supervisor();
    CompletableFuture<Optional<E2dException>> start = startElsewhere(supervisor);
    CompletableFuture<Void> stop = new CompletableFuture<>();
    new Thread(
            () -> {
              try {
                supervisor.stop(TestNode.TIMEOUT);
                stop.complete(null);
              } catch (E2dException | RuntimeException e) {
                stop.completeExceptionally(e);
              }
            })
        .start();

    Files.createFile(mayAnswer);

    assertEquals(Optional.empty(), start.get(30, TimeUnit.SECONDS));
    stop.get(60, TimeUnit.SECONDS);
    // If the stop came first, there was nothing to stop.
    if (supervisor.state().running()) {
      supervisor.stop(TestNode.TIMEOUT);
    }
    assertEquals(Reason.STOPPED, supervisor.state().lastExit().orElseThrow().reason());
  }

  @Test
  void aStoppingE2dDoesNotStartEtcd() throws Exception {
    node.binary = slowToAnswer();
    EtcdSupervisor supervisor = node.supervisor();
    CompletableFuture<Optional<E2dException>> start = startElsewhere(supervisor);

    supervisor.close();
    Files.createFile(mayAnswer);

    E2dException refusal =
        assertInstanceOf(
            E2dException.class, start.get(30, TimeUnit.SECONDS).orElse(null), "it was started");
    assertEquals(ErrorCode.PRECONDITION_FAILED, refusal.code());
    assertTrue(refusal.getMessage().endsWith("e2d is stopping"), refusal.getMessage());
    assertEquals(List.of(), ProcessTable.etcdOn(node.files.dataDir()));
    assertFalse(Files.exists(node.files.member()));
    assertEquals(Optional.empty(), supervisor.state().lastExit());
  }
}
