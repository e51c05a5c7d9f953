package sh.crit.e2d.plugins.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.ops4j.pax.exam.CoreOptions.composite;
import static org.ops4j.pax.exam.CoreOptions.systemPackages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.ops4j.pax.exam.Option;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import sh.crit.e2d.internal.node.PluginView;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.plugins.internal.deploy.DeployTimeouts;
import sh.crit.e2d.testkit.osgi.BundleFramework;

/** A real framework and a plugin directory; the test runs the reconciler. */
abstract class PluginsFixture {
  @TempDir Path dir;
  Path plugins;
  @RegisterExtension final BundleFramework framework = new BundleFramework();
  BundleContext context;
  DeployTimeouts timeout = new DeployTimeouts(Duration.ofSeconds(60), Duration.ofSeconds(30));
  PluginReconciler reconciler;
  PluginsService service;
  int made;

  @BeforeEach
  void start() throws Exception {
    plugins = Files.createDirectory(dir.resolve("plugins"));
    framework.start(
        dir.resolve("cache"),
        systemPackages(
            "sh.crit.e2d.spi.discovery;version=1.0.0", "sh.crit.e2d.internal.notice;version=1.0.0"),
        runtime());
    context = framework.context();
  }

  /** The bundles that are there before any plugin. */
  Option runtime() throws IOException {
    return composite();
  }

  void startService() {
    service = new PluginsService(context, plugins, Optional.empty(), trials(), timeout);
    reconciler = service.reconciler();
  }

  Path trials() {
    return dir.resolve("node/plugin.starting");
  }

  /** Runs twice, because a file counts once it was the same in two runs. */
  void reconcile() {
    if (reconciler == null) {
      startService();
    }
    reconciler.run();
    reconciler.run();
  }

  static Jar noting(String name, String version) throws IOException {
    return Jar.bundle(name, version)
        .activator(Note.class)
        .header("Import-Package", "org.osgi.framework");
  }

  /** Adds a complete file by a rename. */
  void drop(Jar jar, String file) throws IOException {
    Path whole = jar.write(dir.resolve("made" + made++));
    Files.move(whole, plugins.resolve(file), StandardCopyOption.REPLACE_EXISTING);
  }

  static String running(String name) {
    return System.getProperty(Note.PREFIX + name);
  }

  PluginView view(String file) {
    return service.plugins().stream()
        .filter(view -> view.file().equals(file))
        .findFirst()
        .orElseThrow(() -> new AssertionError(service.plugins().toString()));
  }

  void assertView(String file, State state, String version, String reason) {
    PluginView view = view(file);
    assertEquals(state, view.state(), view.toString());
    assertEquals(version, view.version(), view.toString());
    assertTrue(view.reason().contains(reason), view.toString());
  }

  Bundle shipped(Jar jar) throws Exception {
    Bundle bundle = notStarted(jar);
    bundle.start(Bundle.START_TRANSIENT);
    return bundle;
  }

  Bundle notStarted(Jar jar) throws Exception {
    Path file = jar.write(dir.resolve("shipped" + made++ + ".jar"));
    return context.installBundle("reference:" + file.toUri());
  }

  Bundle bundle(String name) {
    return Arrays.stream(context.getBundles())
        .filter(b -> name.equals(b.getSymbolicName()))
        .findFirst()
        .orElseThrow();
  }
}
