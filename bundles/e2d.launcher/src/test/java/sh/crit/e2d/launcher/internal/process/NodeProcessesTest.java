package sh.crit.e2d.launcher.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.files.NodeFiles;

class NodeProcessesTest {
  @TempDir Path directory;
  private final FakeProcesses processes = new FakeProcesses();
  private Path home;
  private NodeFiles files;

  @BeforeEach
  void prepare() throws IOException {
    home = directory.toRealPath().resolve("home");
    files = new NodeFiles(directory.toRealPath().resolve("node"));
  }

  @AfterEach
  void leaveNothingBehind() {
    processes.close();
  }

  @Test
  void findsTheE2dByItsLock() throws IOException {
    Process e2d = processes.e2d(home, files);
    processes.e2d(home, new NodeFiles(directory.resolve("other")));
    assertEquals(List.of(e2d.toHandle()), NodeProcesses.e2dProcesses(files));
    remove(files.dataDir());
    assertEquals(List.of(e2d.toHandle()), NodeProcesses.e2dProcesses(files));
  }

  @Test
  void findsTheE2dBehindALink() throws IOException {
    Process e2d = processes.e2d(home, files);
    Path link = Files.createSymbolicLink(directory.resolve("link"), files.dataDir().getParent());
    NodeFiles seen = new NodeFiles(link.resolve("node"));
    assertEquals(List.of(e2d.toHandle()), NodeProcesses.e2dProcesses(seen));
    remove(files.dataDir());
    assertEquals(List.of(e2d.toHandle()), NodeProcesses.e2dProcesses(seen));
  }

  @Test
  void findsEtcdByItsArguments() throws IOException {
    String dir = files.dataDir().toString();
    Process etcd = processes.etcd(files);
    processes.start(List.of("etcd", "--data-dir=" + dir + "2", "--listen-peer-urls=x"));
    processes.start(List.of("tar", "--data-dir=" + dir));
    assertEquals(List.of(etcd.toHandle()), NodeProcesses.etcds(files));
    assertEquals(List.of(), NodeProcesses.etcdsOfOthers(files));
  }

  @Test
  void overlooksAnEtcdThatSomebodyElseRuns() throws IOException {
    Files.createDirectories(files.dataDir().resolve("member"));
    processes.start(List.of("etcd", "--data-dir=" + files.dataDir(), "--listen-peer-urls=x"));
    assertEquals(List.of(), NodeProcesses.etcds(files));
  }

  @Test
  void findsTheDataDirectoryOfAConfiguration() throws IOException {
    processes.e2d(home, files, "--background", "-c", "conf/e2d.yaml");
    Optional<Path> configuration = Optional.of(home.resolve("conf/e2d.yaml"));
    assertEquals(Optional.of(files.dataDir()), NodeProcesses.dataDir(home, configuration));
    assertEquals(Optional.empty(), NodeProcesses.dataDir(home, Optional.empty()));
    assertEquals(Optional.empty(), NodeProcesses.dataDir(home.resolve("2"), configuration));
    processes.e2d(home, new NodeFiles(directory.resolve("b")), "-c", "conf/e2d.yaml");
    assertEquals(Optional.empty(), NodeProcesses.dataDir(home, configuration));
  }

  @Test
  void detectsASuspendedProcess() throws Exception {
    Process e2d = processes.e2d(home, files);
    assertFalse(NodeProcesses.suspended(e2d.toHandle()));
    String pid = Long.toString(e2d.pid());
    assertEquals(0, new ProcessBuilder("kill", "-STOP", pid).start().waitFor());
    Awaitility.await().until(() -> NodeProcesses.suspended(e2d.toHandle()));
    assertTrue(e2d.isAlive());
  }

  private static void remove(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }
}
