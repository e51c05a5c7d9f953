package sh.crit.e2d.shell.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.ops4j.pax.exam.CoreOptions.systemPackage;
import static sh.crit.e2d.testkit.osgi.BundleOptions.dependency;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.runtime.Starting;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.launcher.internal.framework.SystemPackages;
import sh.crit.e2d.shell.internal.control.Client;
import sh.crit.e2d.testkit.osgi.BundleFramework;

/**
 * The shell and the commands of two bundles in Felix, with fakes for their services. Gogo's JLine
 * bundle is not started.
 */
@Timeout(120)
class ShellOSGiTest {
  private static final String[] NODE = {
    NodeService.class.getName(), ClusterManager.class.getName()
  };
  @TempDir private Path dir;
  private final FakeNodeService nodeService = new FakeNodeService();
  @RegisterExtension final BundleFramework framework = new BundleFramework();
  private Path socket;

  @BeforeEach
  void start() throws Exception {
    framework.start(
        dir.resolve("cache"),
        systemPackage(SystemPackages.export(ShellOSGiTest.class.getClassLoader())),
        dependency("org.apache.felix.configadmin"),
        dependency("org.apache.felix.scr"),
        dependency("org.apache.felix.gogo.jline").noStart(),
        dependency("org.apache.felix.gogo.runtime"),
        dependency("e2d.brain"),
        dependency("e2d.core"),
        dependency("e2d.snapshot"),
        dependency("e2d.shell"));
    NodeFiles files = new NodeFiles(dir.resolve("data"));
    socket = files.controlSocket();
    framework.configure("sh.crit.e2d.shell", Map.of("dataDir", files.dataDir().toString()));
    await().atMost(Duration.ofMinutes(2)).until(() -> Files.exists(socket));
  }

  private Client.Reply line(String line) throws IOException {
    try (Client client = new Client(socket)) {
      client.line(false, line);
      return client.reply();
    }
  }

  @Test
  void coreMayAppearAndDisappear() throws Exception {
    assertEquals(1, Client.run(socket, false, "status").exitCode());
    ServiceRegistration<?> core = framework.context().registerService(NODE, nodeService, null);
    Client.Reply status = Client.run(socket, false, "status");
    assertEquals(0, status.exitCode(), status.err());
    core.unregister();
    assertEquals(1, Client.run(socket, false, "status").exitCode());
  }

  /** As after a change of the configuration, when a monitor asks for the status. */
  @Test
  void aCoreThatIsBeingReplacedIsWaitedFor() throws Exception {
    framework.context().registerService(NODE, nodeService, null).unregister();
    try (Client client = new Client(socket)) {
      client.line(false, "status");
      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(Duration.ofMinutes(1))
          .until(ShellOSGiTest::aCommandWaits);
      framework.context().registerService(NODE, nodeService, null);

      assertEquals(0, client.reply().exitCode());
    }
  }

  @Test
  void aCommandWaitsWhileTheNodeStartsButTheStatusDoesNot() throws Exception {
    framework.context().registerService(Starting.class, new Starting() {}, null);
    try (Client status = new Client(socket);
        Client members = new Client(socket)) {
      status.line(false, "status");
      assertNotEquals(0, status.reply().exitCode());
      members.line(false, "members");
      await().atMost(Duration.ofMinutes(1)).until(ShellOSGiTest::aCommandWaits);
      framework.context().registerService(NODE, nodeService, null);

      assertEquals(0, members.reply().exitCode());
    }
  }

  private static boolean aCommandWaits() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(frame -> frame.getMethodName().equals("awaitComponent"));
  }

  @Test
  void backupsMayAppearAndDisappear() throws Exception {
    BundleContext context = framework.context();
    context.registerService(NODE, nodeService, null);
    Client.Reply absent =
        new Client.Reply(1, "", "e2d: no backups are configured: set snapshot.file\n");
    assertEquals(absent, Client.run(socket, false, "snapshot", "list"));
    FakeSnapshots snapshots = new FakeSnapshots();
    snapshots.progress = List.of("reading");
    ServiceRegistration<Snapshots> backups =
        context.registerService(Snapshots.class, snapshots, null);
    Client.Reply list = Client.run(socket, false, "snapshot", "list");
    assertEquals(0, list.exitCode(), list.err());
    assertEquals(3, list.out().lines().count());
    assertEquals(list, line("e2d:snapshot list"));
    assertEquals(new Client.Reply(0, "4716\n", "reading\n"), line("(snapshot verify) revision"));
    assertEquals(0, line("restore 1e5 --to /new").exitCode());
    assertEquals(List.of("list", "list", "verify ", "unpack 1e5 null /new"), snapshots.calls);
    assertTrue(line("gogo:help").out().contains("e2d:snapshot"));
    backups.unregister();
    assertEquals(absent, line("restore --to /new"));
  }

  @Test
  void gogoFindsTheCommandsAndItsOwn() throws Exception {
    framework.context().registerService(NODE, nodeService, null);
    Client.Reply piped = line("e2d:members | grep alpha");
    assertEquals(0, piped.exitCode(), piped.err());
    assertTrue(piped.out().startsWith("alpha  8e9e05c52164694d"), piped.out());
    assertTrue(line("gogo:help").out().contains("e2d:explain"));
    assertEquals("3\n", line("(status) requiredClusterSize").out());
    assertTrue(line("gogo:help").out().contains("e2d:move-leader"));
    for (String order :
        List.of("pause", "resume", "leave", "remove n", "defrag", "bootstrap --new")) {
      assertEquals("done: " + order, line("e2d:" + order).out().lines().findFirst().orElse(""));
    }
    assertEquals(0, line("recover --from n").exitCode());
    assertEquals(0, line("move-leader").exitCode());
    for (Bundle bundle : framework.context().getBundles()) {
      if (bundle.getSymbolicName().equals("org.apache.felix.gogo.jline")) {
        assertEquals(Bundle.RESOLVED, bundle.getState());
      }
    }
  }

  @Test
  void stoppingRemovesTheSocket() throws Exception {
    framework.stop();
    assertFalse(Files.exists(socket));
  }
}
