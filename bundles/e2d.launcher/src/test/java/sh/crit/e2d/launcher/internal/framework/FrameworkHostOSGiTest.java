package sh.crit.e2d.launcher.internal.framework;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.log.LogService;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;

/** Does not use Pax Exam, because its subject is how the launcher itself starts Felix. */
class FrameworkHostOSGiTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir Path directory;
  private TestInstallation nodeService;
  private FrameworkHost host;

  @BeforeEach
  void unpack() throws Exception {
    nodeService = new TestInstallation(directory.resolve("home")).feature("runtime");
    host =
        new FrameworkHost(
            directory.resolve("cache"),
            Map.of("e2d.home", "/there"),
            new PluginLoader(List.of(), "static"));
  }

  @AfterEach
  void stop() throws Exception {
    host.stop();
    assertTrue(host.awaitStop(LONG.toMillis()));
  }

  @Test
  void startsTheRuntimeFeatureWithDefaultConfigurations() throws Exception {
    host.start(nodeService.with(Map.of("a.pid", Map.of("port", 80), "b~one", Map.of("x", "y"))));
    assertNotNull(host.service("org.osgi.service.component.runtime.ServiceComponentRuntime"));
    ConfigurationAdmin admin =
        (ConfigurationAdmin) host.service(ConfigurationAdmin.class.getName());
    assertEquals(80, admin.getConfiguration("a.pid", "?").getProperties().get("port"));
    assertEquals("y", admin.getFactoryConfiguration("b", "one", "?").getProperties().get("x"));
  }

  @Test
  void bundlesShareTheLibrariesOfTheClassPath() throws Exception {
    BundleEntry needy =
        nodeService.bundle(
            "needy",
            false,
            false,
            "Import-Package",
            "org.slf4j;version=\"[2.0,3)\",org.slf4j.spi,com.google.gson;version=\"[2.13,3)\","
                + "org.yaml.snakeyaml;version=\"[2,3)\",org.jline.reader;version=\"[3.30,4)\"");
    assertDoesNotThrow(() -> host.start(nodeService.with(Map.of(), needy)), "its imports resolve");
  }

  @Test
  void namesARequiredBundleThatFailsInOneLine() throws Exception {
    BundleEntry broken =
        nodeService.bundle("broken", false, false, "Import-Package", "no.such.thing");
    Assembly assembly = nodeService.with(Map.of(), broken);
    E2dException wrong = assertThrows(E2dException.class, () -> host.start(assembly));
    assertTrue(wrong.getMessage().startsWith("bundle broken cannot be resolved: "));
    assertTrue(wrong.getMessage().contains("no.such.thing"), wrong.getMessage());
    assertEquals(1, wrong.getMessage().lines().count());
    assertEquals(1, wrong.code().exitCode());
  }

  @Test
  void continuesWithoutAnOptionalBundle() throws Exception {
    BundleEntry broken =
        nodeService.bundle("broken", true, false, "Import-Package", "no.such.thing");
    host.start(nodeService.with(Map.of(), broken));
    assertNotNull(host.service(LogService.class.getName()));
  }

  @Test
  void startsLaterBundlesOnlyThen() throws Exception {
    Assembly assembly = nodeService.with(Map.of());
    host.start(assembly);
    assertNull(host.service("org.osgi.service.metatype.MetaTypeService"));
    host.startLater(assembly);
    assertNotNull(host.service("org.osgi.service.metatype.MetaTypeService"));
  }

  /** Plugins were promised Event Admin and Metatype, which e2d itself does not call. */
  @Test
  void pluginMayImportFromLaterBundles() throws Exception {
    BundleEntry made =
        nodeService.bundle(
            "user",
            false,
            false,
            "Import-Package",
            "org.osgi.service.event,org.osgi.service.metatype");
    InstallLayout layout = nodeService.feature("modes/standalone").layout();
    Files.copy(layout.feature(Mode.STANDALONE), layout.features().resolve("events.json"));
    Files.createFile(layout.plugins().resolve("some.jar"));
    assertDoesNotThrow(() -> host.start(nodeService.with(Map.of(), made)), "its imports resolve");
  }

  @Test
  void startsTheOriginalBundleIfTheReplacingPluginFails() throws Exception {
    BundleEntry made = nodeService.bundle("own", false, false);
    BundleEntry broken =
        nodeService.bundle("broken", true, false, "Bundle-Activator", "no.such.Activator");
    nodeService.activated("replacer", Replacer.class);
    Path done = directory.resolve("done");
    host =
        new FrameworkHost(
            directory.resolve("cache"),
            Map.of(
                Replacer.TARGET,
                "own",
                Replacer.JAR,
                broken.jar().toString(),
                Replacer.DONE,
                done.toString()),
            new PluginLoader(List.of(), "static"));

    // The plugin must not fail, because that would be logged.
    host.start(nodeService.with(Map.of(), made));

    assertTrue(Files.exists(done));
  }

  @Test
  void deletesTheStorageOfAnEarlierRun() throws Exception {
    Path left = directory.resolve("cache").resolve("bundle1").resolve("left");
    Files.createDirectories(left.getParent());
    Files.createFile(left);
    host.start(nodeService.with(Map.of()));
    assertFalse(Files.exists(left));
  }

  @Test
  void doesNotStartALibrary() throws Exception {
    // Its activator does not exist, so starting it would fail.
    BundleEntry library =
        nodeService.bundle("library", false, true, "Bundle-Activator", "no.such.Activator");
    host.start(nodeService.with(Map.of(), library));
  }

  @Test
  void forwardsTheLogOfBundles() throws Exception {
    ListAppender<ILoggingEvent> seen = new ListAppender<>();
    Logger log = (Logger) LoggerFactory.getLogger("osgi");
    seen.start();
    log.addAppender(seen);
    try {
      host.start(nodeService.with(Map.of()));
      LogService service = (LogService) host.service(LogService.class.getName());
      service.getLogger("test").error("the disk is {}", "full");
      await().atMost(LONG).until(() -> messages(seen).contains("the disk is full"));
    } finally {
      log.detachAppender(seen);
    }
  }

  @Test
  void stoppedFrameworkHasNoServices() throws Exception {
    host.start(nodeService.with(Map.of()));
    host.stop();
    assertTrue(host.awaitStop(LONG.toMillis()));
    assertNull(host.service(LogService.class.getName()));
  }

  private static List<String> messages(ListAppender<ILoggingEvent> seen) {
    return List.copyOf(seen.list).stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
