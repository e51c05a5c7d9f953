package sh.crit.e2d.plugins.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.plugins.internal.deploy.DeployTimeouts;

/** Files are added to the directory, replaced and removed. */
@Timeout(120)
class PluginsOSGiTest extends PluginsFixture {
  @Test
  void installsReplacesAndRemovesAPlugin() throws Exception {
    drop(noting("a.b", "1.0.0").header("E2D-Discovery-Types", "a/b"), "a.jar");
    startService();
    reconciler.run();
    assertView("a.jar", State.INCOMPLETE, "", "was just written");
    reconciler.run();
    assertEquals("1.0.0", running("a.b"));
    assertView("a.jar", State.ACTIVE, "1.0.0", "");
    assertEquals(List.of("discovery a/b"), view("a.jar").provides());
    String since = view("a.jar").since();
    reconcile();
    assertEquals(since, view("a.jar").since());

    drop(noting("a.b", "1.1.0"), "a.jar");
    reconcile();
    assertEquals("1.1.0", running("a.b"));
    assertView("a.jar", State.ACTIVE, "1.1.0", "");
    assertEquals(List.of(), service.warnings());

    Files.delete(plugins.resolve("a.jar"));
    reconcile();
    assertNull(running("a.b"));
    assertEquals(List.of(), service.plugins());
    assertEquals(1, context.getBundles().length);
  }

  @Test
  void installsAnOldFileInTheFirstRun() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    Files.setLastModifiedTime(plugins.resolve("a.jar"), FileTime.fromMillis(1_000_000));
    startService();
    reconciler.run();
    assertEquals("1.0.0", running("a.b"));
  }

  @Test
  void reportsAPluginThatWasUninstalledByHand() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    bundle("a.b").uninstall();
    reconcile();
    assertView("a.jar", State.REFUSED, "1.0.0", "was uninstalled manually; copy it here again");
  }

  /**
   * The test cannot end its own process, so it writes the file that an earlier one would have left.
   */
  @Test
  void doesNotStartAPluginThatHasEndedTheNodeTwice() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    Files.createDirectories(trials().getParent());
    Files.writeString(trials(), digest("a.jar") + " 2\n");
    reconcile();
    assertView("a.jar", State.REFUSED, "1.0.0", "was being started when the node exited, 2 times");
    assertNull(running("a.b"));

    drop(noting("a.b", "1.0.1"), "a.jar");
    reconcile();
    assertEquals("1.0.1", running("a.b"));
    assertFalse(Files.exists(trials()));
  }

  private String digest(String file) throws Exception {
    byte[] content = Files.readAllBytes(plugins.resolve(file));
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
  }

  @Test
  void doesNotStartAPluginThatHasCalledExit() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    Path exits = trials().resolveSibling("plugin.exits");
    Files.createDirectories(exits.getParent());
    Files.writeString(exits, "0123 other\n" + digest("a.jar") + " a.b\n");
    reconcile();
    assertView(
        "a.jar", State.REFUSED, "1.0.0", "has terminated the node (System.exit); install another");
    assertNull(running("a.b"));

    Files.delete(exits);
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    assertEquals("1.0.0", running("a.b"));
  }

  @Test
  void recordsThePluginThatIsBeingStarted() throws Exception {
    timeout = new DeployTimeouts(Duration.ofSeconds(60), Duration.ofMillis(50));
    AtomicReference<String> noted = new AtomicReference<>();
    context.addBundleListener(
        (SynchronousBundleListener)
            event -> {
              if (event.getType() == BundleEvent.STARTING) {
                noted.set(read(trials()));
              }
            });
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    assertTrue(noted.get().endsWith(" 1\n"), noted.get());
    assertFalse(Files.exists(trials()));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }

  @Test
  void limitsTheNumberOfWarnings() throws Exception {
    for (int i = 0; i < 100; i++) {
      Files.writeString(plugins.resolve("x" + i + ".jar"), "no jar");
    }
    reconcile();
    assertEquals(21, service.warnings().size());
    assertEquals(
        "80 more files of plugins/ are not active; e2d plugins lists them",
        service.warnings().get(20));
    assertEquals(
        "plugins/x0.jar is refused: it " + view("x0.jar").reason(), service.warnings().get(0));
  }

  @Test
  void undoesAReplacementThatDoesNotStart() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    drop(noting("a.b", "1.1.0").activator(Failing.class), "a.jar");
    reconcile();
    assertEquals("1.0.0", running("a.b"));
    assertView(
        "a.jar",
        State.REFUSED,
        "1.1.0",
        "does not start: IllegalStateException: no disk; 1.0.0 stays active");
    assertEquals(1, service.warnings().size());

    drop(
        noting("a.b", "1.2.0").header("Import-Package", "org.osgi.framework,no.such.thing"),
        "a.jar");
    reconcile();
    assertEquals("1.0.0", running("a.b"));
    assertView("a.jar", State.WAITING, "1.2.0", "lacks Import-Package no.such.thing");

    Files.write(plugins.resolve("a.jar"), new byte[] {'P', 'K', 3, 4});
    reconcile();
    assertEquals("1.0.0", running("a.b"));
    assertView("a.jar", State.INCOMPLETE, "", "1.0.0 stays active");

    drop(noting("a.b", "1.3.0"), "a.jar");
    reconcile();
    assertEquals("1.3.0", running("a.b"));
    assertEquals(List.of(), service.warnings());
  }

  @Test
  void uninstallsAPluginThatDoesNotStart() throws Exception {
    drop(noting("a.b", "1.0.0").activator(Failing.class), "a.jar");
    reconcile();
    assertView("a.jar", State.REFUSED, "1.0.0", "no disk");
    assertEquals(1, context.getBundles().length);
    reconcile();
    assertView("a.jar", State.REFUSED, "1.0.0", "no disk");
  }

  @Test
  void pluginWaitsForTheLibraryOfAnother() throws Exception {
    drop(
        noting("a.user", "1.0.0").header("Import-Package", "org.osgi.framework,some.thing"),
        "a.jar");
    reconcile();
    assertView("a.jar", State.WAITING, "1.0.0", "lacks Import-Package some.thing");
    assertNull(running("a.user"));

    drop(
        Jar.bundle("z.library", "1.0.0")
            .header("Export-Package", "some.thing")
            .text("some/thing/x", "x"),
        "z.jar");
    reconcile();
    assertEquals("1.0.0", running("a.user"));
    assertView("a.jar", State.ACTIVE, "1.0.0", "");

    drop(
        Jar.bundle("z.library", "1.1.0")
            .header("Export-Package", "some.thing")
            .text("some/thing/x", "y"),
        "z.jar");
    reconcile();
    assertEquals("1.0.0", running("a.user"));
    reconcile();
    assertEquals(List.of(), service.warnings());
  }

  @Test
  void replacesAndRestoresABundleOfTheE2d() throws Exception {
    Bundle own = shipped(noting("e2d.gossip", "0.1.0").header("E2D-Discovery-Types", "gossip"));
    drop(noting("e2d.gossip", "0.2.0"), "new.jar");
    reconcile();
    assertEquals("0.2.0", running("e2d.gossip"));
    assertView("new.jar", State.ACTIVE, "0.2.0", "");
    assertEquals("0.1.0", view("new.jar").replaces());

    drop(noting("e2d.gossip", "0.3.0").activator(Failing.class), "new.jar");
    reconcile();
    assertEquals("0.2.0", running("e2d.gossip"));

    Files.delete(plugins.resolve("new.jar"));
    reconcile();
    assertEquals("0.1.0", running("e2d.gossip"));
    assertEquals(own, bundle("e2d.gossip"));
    assertEquals("", service.plugins().get(0).file());
    assertEquals(List.of("discovery gossip"), service.plugins().get(0).provides());
  }

  @Test
  void undoesABrokenReplacementOfABundleOfTheE2d() throws Exception {
    shipped(noting("e2d.gossip", "0.1.0"));
    drop(noting("e2d.gossip", "0.2.0").activator(Failing.class), "new.jar");
    reconcile();
    assertEquals("0.1.0", running("e2d.gossip"));
    assertView("new.jar", State.REFUSED, "0.2.0", "0.1.0 stays active");
  }

  @Test
  void doesNotStartTheReplacementOfAnUnstartedBundle() throws Exception {
    Bundle own = shipped(noting("e2d.gossip", "0.1.0"));
    own.stop();
    drop(noting("e2d.gossip", "0.2.0"), "new.jar");
    reconcile();
    assertEquals("0.2.0", own.getVersion().toString());
    assertNull(running("e2d.gossip"));
    assertView("new.jar", State.WAITING, "0.2.0", "not started yet");

    own.start();
    assertView("new.jar", State.ACTIVE, "0.2.0", "");
    assertEquals(List.of(), service.warnings());
  }

  @Test
  void bundleThatTheNodeHasRestoredStaysRestored() throws Exception {
    Bundle own = shipped(noting("e2d.gossip", "0.1.0"));
    Path original = Path.of(URI.create(own.getLocation().substring(10)));
    drop(noting("e2d.gossip", "0.2.0"), "new.jar");
    reconcile();
    try (InputStream in = Files.newInputStream(original)) {
      own.update(in);
    }
    reconcile();
    assertEquals("0.1.0", running("e2d.gossip"));
    assertView("new.jar", State.REFUSED, "0.2.0", "did not start with the node");
  }

  @Test
  void doesNotReplaceBasicBundles() throws Exception {
    shipped(noting("org.apache.felix.scr", "2.2.18"));
    drop(noting("org.apache.felix.scr", "3.0.0"), "scr.jar");
    drop(noting("e2d.spi", "0.2.0"), "spi.jar");
    reconcile();
    assertView("scr.jar", State.REFUSED, "3.0.0", "part of e2d (2.2.18); it is not replaced while");
    assertView("spi.jar", State.REFUSED, "0.2.0", "stop the node, replace the jar in bundles/");
    assertEquals("2.2.18", running("org.apache.felix.scr"));
  }

  @Test
  void refusesAPluginForAnotherVersionOfTheInterfaces() throws Exception {
    drop(
        noting("a.b", "1.0.0")
            .header("Import-Package", "sh.crit.e2d.spi.discovery;version=\"[2,3)\""),
        "a.jar");
    reconcile();
    assertView("a.jar", State.REFUSED, "1.0.0", "this e2d has 1.0.0");
    assertEquals(1, context.getBundles().length);
  }

  @Test
  void keepsPluginsWhenTheDirectoryCannotBeListed() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    Files.move(plugins, dir.resolve("elsewhere"));
    reconcile();
    assertEquals("1.0.0", running("a.b"));
    assertTrue(
        service.warnings().get(0).contains("cannot be listed any more"),
        service.warnings().toString());

    Files.move(dir.resolve("elsewhere"), plugins);
    reconcile();
    assertEquals(List.of(), service.warnings());
    assertView("a.jar", State.ACTIVE, "1.0.0", "");
  }

  /** The file was replaced by an invalid one; its previous version was never signed. */
  @Test
  void previousVersionNeedsASignatureToo() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    assertEquals("1.0.0", running("a.b"));
    Files.writeString(plugins.resolve("a.jar"), "PK, and no more of it");
    reconcile();
    assertEquals("1.0.0", running("a.b"), "goes on");

    service.signers(Optional.of(dir.resolve("nowhere.pem")));
    reconcile();

    assertNull(running("a.b"));
  }

  @Test
  void detectsAChangeWithTheSameTimeAndSize() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    FileTime time = Files.getLastModifiedTime(plugins.resolve("a.jar"));
    long size = Files.size(plugins.resolve("a.jar"));
    Path other = noting("a.b", "1.1.0").write(dir.resolve("other"));
    assertEquals(size, Files.size(other), "as long as the other");

    Files.write(plugins.resolve("a.jar"), Files.readAllBytes(other));
    Files.setLastModifiedTime(plugins.resolve("a.jar"), time);
    reconcile();

    assertEquals("1.1.0", running("a.b"));
  }

  @Test
  void activePluginsNeedSignaturesOnceTheyAreRequired() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    service.signers(Optional.of(dir.resolve("nowhere.pem")));
    reconcile();
    assertNull(running("a.b"));
    assertView("a.jar", State.REFUSED, "1.0.0", "plugins.signers: ");

    service.signers(Optional.empty());
    reconcile();
    assertEquals("1.0.0", running("a.b"));
    assertFalse(service.plugins().isEmpty());
  }
}
