package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Waits;

/** The commands when files of the node are missing or damaged, or its process is suspended. */
@Tag("long")
class TroubledNodeIT {

  @TempDir Path dir;
  private final List<ProcessHandle> processes = new ArrayList<>();
  private Node node;

  @BeforeEach
  void start() {
    node = Node.of(dir, Loopback.free(), "name: solo");
    node.start();
    node.awaitServing(1);
    processes.add(node.jvm().orElseThrow());
    processes.add(node.etcd().orElseThrow());
  }

  @AfterEach
  void close() {
    processes.forEach(ProcessHandle::destroyForcibly);
    node.close();
  }

  @Test
  void stopsANodeWhoseFilesWereDeleted() {
    long appliance = processes.get(0).pid();
    remove(node.dataDir());

    Commands.Result status = node.bin("status");
    assertEquals(1, status.exit(), status.out() + status.err());
    assertTrue(status.err().contains("process " + appliance), status.err());
    Commands.Result stop = node.stop();

    assertEquals(0, stop.exit(), stop.err());
    assertTrue(stop.out().contains("process " + appliance), stop.out());
    assertNothingRuns();
    assertTrue(node.stop().out().startsWith("no process was running"));
  }

  @Test
  void stopWorksWithAnInvalidConfiguration() throws IOException {
    Files.writeString(node.config(), "dataDir: relative\nname: [a\n\tmore\n");
    assertEquals(0, node.bin("status").exit());
    Files.delete(node.config());
    assertEquals(0, node.bin("status").exit());

    assertEquals(0, node.stop().exit());

    assertNothingRuns();
    Commands.Result unknown = node.bin("status");
    assertEquals(2, unknown.exit());
    assertTrue(unknown.err().contains("the data directory is unknown"), unknown.err());
  }

  @Test
  void findsTheRunningApplianceAfterDataDirWasEdited() throws IOException {
    String text = Files.readString(node.config());
    Files.writeString(
        node.config(), text.replace(node.dataDir().toString(), node.dataDir() + "-new"));

    Commands.Result status = node.bin("status");
    Commands.Result stop = node.stop();

    assertEquals(0, status.exit(), status.err());
    assertEquals(0, stop.exit(), stop.err());
    assertNothingRuns();
  }

  @Test
  void aSuspendedApplianceIsReportedWithoutWaiting() {
    String pid = Long.toString(processes.get(0).pid());
    Commands.attempt(List.of("kill", "-STOP", pid)).orFail();

    Commands.Result status = node.e2d("status", "--timeout", "1");
    Commands.Result stop = node.stop();
    Commands.attempt(List.of("kill", "-CONT", pid)).orFail();

    assertEquals(1, status.exit());
    assertTrue(status.err().contains("kill -CONT " + pid), status.err());
    assertEquals(1, stop.exit());
    assertTrue(stop.err().contains("kill -CONT " + pid), stop.err());
    assertEquals(0, node.stop().exit());
    assertNothingRuns();
  }

  private void assertNothingRuns() {
    processes.forEach(process -> assertFalse(process.isAlive(), "process " + process.pid()));
  }

  /** The running node may write a file meanwhile, which makes rm fail. */
  private static void remove(Path directory) {
    List<String> command = List.of("rm", "-rf", directory.toString());
    Waits.until("the directory is removed", () -> Commands.attempt(command).exit() == 0);
  }
}
