package sh.crit.e2d.plugins.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.framework.Bundle;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.plugins.internal.deploy.DeployTimeouts;

/** Plugins that hang, fail, provide nothing or lose their libraries do not affect others. */
@Timeout(120)
class TroubleOSGiTest extends PluginsFixture {
  private static final DeployTimeouts SHORT =
      new DeployTimeouts(Duration.ofMillis(2500), Duration.ofMillis(50));
  private static final String NOTICE =
      "org.osgi.framework,sh.crit.e2d.internal.notice;version=\"[1,2)\"";

  /** Otherwise the framework would wait for them when it stops. */
  @AfterEach
  void release() {
    Hanging.latch().countDown();
    System.getProperties().remove(Hanging.LATCH);
  }

  private static Jar user(String version, Class<?> activator) throws IOException {
    return noting("a.user", version)
        .activator(activator)
        .header("Import-Package", "org.osgi.framework,some.thing");
  }

  private static Jar library(String version) {
    return Jar.bundle("z.library", version)
        .header("Export-Package", "some.thing")
        .text("some/thing/x", version);
  }

  @Test
  void hangingPluginDoesNotAffectOthers() throws Exception {
    timeout = SHORT;
    drop(noting("a.b", "1.0.0").activator(Hanging.class), "a.jar");
    drop(noting("b.b", "1.0.0"), "b.jar");
    reconcile();
    assertView("a.jar", State.REFUSED, "1.0.0", "does not start: a.b has not returned for");
    assertView("b.jar", State.ACTIVE, "1.0.0", "");
    assertEquals("1.0.0", running("b.b"));

    drop(noting("b.b", "1.1.0"), "b.jar");
    reconcile();
    assertEquals("1.1.0", running("b.b"));
    drop(noting("a.b", "1.1.0"), "a.jar");
    reconcile();
    assertView("a.jar", State.REFUSED, "1.1.0", "remove its file and restart the node");
    Files.delete(plugins.resolve("b.jar"));
    reconcile();
    assertNull(running("b.b"));
  }

  @Test
  void pluginThatBlocksTheFrameworkDoesNotAffectOthers() throws Exception {
    timeout = SHORT;
    drop(noting("a.b", "1.0.0"), "a.jar");
    drop(noting("z.b", "1.0.0").activator(Blocking.class).type(Hanging.class), "z.jar");
    reconcile();
    assertView("z.jar", State.ACTIVE, "1.0.0", "");
    drop(noting("b.b", "1.0.0"), "b.jar");
    reconcile();
    assertView(
        "b.jar",
        State.REFUSED,
        "1.0.0",
        "the framework has not installed plugin:b.b within 2 s: a bundle that listens to this"
            + " change hangs; remove the newest plugin");
    assertEquals("1.0.0", running("a.b"));
    drop(Jar.plain(), "c.jar");
    reconcile();
    assertView("c.jar", State.REFUSED, "", "is not a bundle");
  }

  @Test
  void doesNotReplaceALibraryOfAHangingPlugin() throws Exception {
    timeout = SHORT;
    drop(library("1.0.0"), "z.jar");
    reconcile();
    drop(user("1.0.0", Hanging.class), "a.jar");
    reconcile();
    drop(library("1.1.0"), "z.jar");
    reconcile();
    assertView(
        "z.jar",
        State.REFUSED,
        "1.1.0",
        "cannot replace it: a.user has not returned from an earlier call");
    assertView("z.jar", State.REFUSED, "1.1.0", "; 1.0.0 stays active");
    assertEquals("1.0.0", bundle("z.library").getVersion().toString());

    drop(noting("b.b", "1.0.0"), "b.jar");
    reconcile();
    assertEquals("1.0.0", running("b.b"));
  }

  /** Active plugins stay, but new files could contain any user's code. */
  @Test
  void refusesADirectoryThatOthersCanWriteTo() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    Files.setPosixFilePermissions(plugins, PosixFilePermissions.fromString("rwxrwxrwx"));
    drop(noting("a.b", "1.1.0"), "a.jar");
    drop(noting("b.b", "1.0.0"), "b.jar");
    reconcile();
    String remedy = "who could add any code there; chmod go-w " + plugins;
    assertView("b.jar", State.REFUSED, "", remedy);
    assertView("a.jar", State.REFUSED, "", remedy);
    assertEquals("1.0.0", running("a.b"));
    assertNull(running("b.b"));

    Files.setPosixFilePermissions(plugins, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path open = plugins.resolve("b.jar");
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-r--rw-"));
    reconcile();
    assertView("b.jar", State.REFUSED, "", "chmod go-w " + open);
    assertEquals("1.1.0", running("a.b"));

    // A group with the user's name has only that user; with a umask of 002 this is common.
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-rw-r--"));
    reconcile();
    PosixFileAttributes file = Files.readAttributes(open, PosixFileAttributes.class);
    if (file.group().getName().equals(file.owner().getName())) {
      assertView("b.jar", State.ACTIVE, "1.0.0", "");
    } else {
      assertView("b.jar", State.REFUSED, "", "chmod go-w " + open);
    }
  }

  @Test
  void refusesAFileOfAnotherUser() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    assumeTrue(Files.getAttribute(plugins, "unix:uid").equals(0), "only root gives files away");
    Files.setAttribute(plugins.resolve("a.jar"), "unix:uid", 54_321);
    reconcile();
    assertView("a.jar", State.REFUSED, "", "a.jar belongs to 54321, who could add any code there");
    assertNull(running("a.b"));

    // The owner of e2d can change its bundles anyway.
    Files.setAttribute(dir, "unix:uid", 54_321);
    reconcile();
    assertEquals("1.0.0", running("a.b"));
  }

  @Test
  void replacesAndRemovesAPluginWhoseStopFails() throws Exception {
    drop(noting("a.b", "1.0.0").activator(Complaining.class), "a.jar");
    reconcile();
    drop(noting("a.b", "1.1.0").activator(Complaining.class), "a.jar");
    reconcile();
    assertEquals("1.1.0", running("a.b"));
    assertView("a.jar", State.ACTIVE, "1.1.0", "");

    Files.delete(plugins.resolve("a.jar"));
    reconcile();
    assertEquals(1, context.getBundles().length);
  }

  @Test
  void undoesAReplacementWithoutThePreviousServices() throws Exception {
    timeout = new DeployTimeouts(Duration.ofSeconds(60), Duration.ofMillis(50));
    Bundle own =
        shipped(
            noting("e2d.gossip", "0.1.0")
                .activator(Offering.class)
                .header("Import-Package", NOTICE));
    drop(noting("e2d.gossip", "0.2.0"), "new.jar");
    reconcile();
    assertView(
        "new.jar",
        State.REFUSED,
        "0.2.0",
        "does not provide sh.crit.e2d.internal.notice.WarningSource within 50 ms, as the previous"
            + " version did; 0.1.0 stays active");
    assertEquals("0.1.0", running("e2d.gossip"));
    assertEquals(1, own.getRegisteredServices().length);

    drop(
        noting("e2d.gossip", "0.3.0").activator(Offering.class).header("Import-Package", NOTICE),
        "new.jar");
    reconcile();
    assertEquals("0.3.0", running("e2d.gossip"));
    assertView("new.jar", State.ACTIVE, "0.3.0", "");
  }

  @Test
  void refusesAWaitingPluginThatDoesNotStart() throws Exception {
    drop(user("1.0.0", Failing.class), "a.jar");
    reconcile();
    assertView("a.jar", State.WAITING, "1.0.0", "lacks Import-Package some.thing");
    drop(library("1.0.0"), "z.jar");
    reconcile();
    assertView("a.jar", State.REFUSED, "1.0.0", "does not start: IllegalStateException: no disk");
    assertEquals(1, service.warnings().size());
    reconcile();
    assertView("a.jar", State.REFUSED, "1.0.0", "no disk");
  }

  @Test
  void pluginWaitsWhenItsLibraryIsRemoved() throws Exception {
    drop(library("1.0.0"), "z.jar");
    drop(user("1.0.0", Note.class), "a.jar");
    reconcile();
    assertEquals("1.0.0", running("a.user"));
    Files.delete(plugins.resolve("z.jar"));
    reconcile();
    assertNull(running("a.user"));
    assertView("a.jar", State.WAITING, "1.0.0", "lacks Import-Package some.thing");
    assertEquals(1, service.warnings().size());

    drop(library("1.1.0"), "z.jar");
    reconcile();
    assertEquals("1.0.0", running("a.user"));
    assertView("a.jar", State.ACTIVE, "1.0.0", "");
  }

  @Test
  void restartsUsersOfARestoredBundle() throws Exception {
    drop(library("1.0.0"), "z.jar");
    drop(user("1.0.0", Note.class), "a.jar");
    Bundle own = notStarted(user("0.1.0", Note.class).header("Bundle-SymbolicName", "e2d.user"));
    reconcile();
    own.start(Bundle.START_TRANSIENT);
    drop(library("1.1.0").header("Import-Package", "no.such.thing"), "z.jar");
    reconcile();
    assertView("z.jar", State.WAITING, "1.1.0", "; 1.0.0 stays active");
    assertEquals("0.1.0", running("e2d.user"));
    assertEquals("1.0.0", running("a.user"));
    assertView("a.jar", State.ACTIVE, "1.0.0", "");
  }

  @Test
  void unreadableFileDoesNotAffectOthers() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    drop(
        noting("a.b", "1.1.0").header("Import-Package", "org.osgi.framework,no.such.thing"),
        "a.jar");
    reconcile();
    Files.createDirectory(plugins.resolve("b.jar"));
    reconcile();
    long touched = bundle("a.b").getLastModified();
    reconcile();
    reconcile();
    assertEquals(touched, bundle("a.b").getLastModified());
    assertView("b.jar", State.REFUSED, "", "is not a regular file");
    assertTrue(service.warnings().size() == 2, service.warnings().toString());
  }

  @Test
  void copyOfAWaitingPluginReplacesIt() throws Exception {
    Jar jar = user("1.0.0", Note.class);
    drop(jar, "a.jar");
    drop(jar, "b.jar");
    reconcile();
    assertView("b.jar", State.REFUSED, "1.0.0", "is a.user like a.jar");
    Files.delete(plugins.resolve("a.jar"));
    reconcile();
    assertView("b.jar", State.WAITING, "1.0.0", "lacks Import-Package some.thing");
    assertEquals(List.of("b.jar"), service.plugins().stream().map(v -> v.file()).toList());
  }
}
