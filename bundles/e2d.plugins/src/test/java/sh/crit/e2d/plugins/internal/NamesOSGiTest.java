package sh.crit.e2d.plugins.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import sh.crit.e2d.internal.node.PluginView.State;

/** Several files with the same bundle, and several bundles that provide the same. */
class NamesOSGiTest extends PluginsFixture {
  @Test
  void activatesTheHigherVersionOfAPlugin() throws Exception {
    drop(noting("a.b", "9.0.0"), "b.jar");
    reconcile();
    Bundle bundle = bundle("a.b");
    drop(noting("a.b", "10.0.0"), "c.jar");
    drop(noting("a.b", "8.0.0"), "a.jar");
    reconcile();
    assertEquals("10.0.0", running("a.b"));
    assertView("c.jar", State.ACTIVE, "10.0.0", "");
    assertView("b.jar", State.REFUSED, "9.0.0", "is a.b like c.jar, which is active (10.0.0)");
    assertView("a.jar", State.REFUSED, "8.0.0", "is a.b like c.jar, which is active (10.0.0)");

    Files.delete(plugins.resolve("c.jar"));
    reconcile();
    assertEquals("9.0.0", running("a.b"));
    assertView("b.jar", State.ACTIVE, "9.0.0", "");
    assertEquals(bundle, bundle("a.b"));
  }

  /** As after a restart, when all files exist in the first run. */
  @Test
  void activatesTheHigherVersionAfterTheStart() throws Exception {
    drop(noting("a.b", "9.0.0"), "a.jar");
    drop(noting("a.b", "10.0.0"), "b.jar");
    reconcile();
    assertEquals("10.0.0", running("a.b"));
    assertView("a.jar", State.REFUSED, "9.0.0", "is a.b like b.jar");
  }

  @Test
  void brokenHigherVersionKeepsTheOtherActive() throws Exception {
    drop(noting("a.b", "1.0.0"), "a.jar");
    reconcile();
    drop(noting("a.b", "2.0.0").activator(Failing.class), "b.jar");
    reconcile();
    assertView("b.jar", State.REFUSED, "2.0.0", "no disk; 1.0.0 stays active");
    assertView("a.jar", State.ACTIVE, "1.0.0", "");
    assertEquals("1.0.0", running("a.b"));
    Files.delete(plugins.resolve("b.jar"));
    reconcile();
    assertEquals("1.0.0", running("a.b"));
  }

  @Test
  void twoBundlesMayNotProvideTheSame() throws Exception {
    shipped(noting("e2d.discovery.dns", "0.1.0").header("E2D-Discovery-Types", "dns/a"));
    drop(noting("a.b", "1.0.0").header("E2D-Discovery-Types", "x/y,dns/a"), "a.jar");
    drop(noting("b.b", "1.0.0").header("E2D-Storage-Schemes", "gs"), "b.jar");
    drop(noting("c.b", "1.0.0").header("E2D-Storage-Schemes", "gs"), "c.jar");
    reconcile();
    assertView(
        "a.jar",
        State.REFUSED,
        "1.0.0",
        "provides discovery dns/a, as e2d.discovery.dns of e2d does");
    assertNull(running("a.b"));
    assertView("b.jar", State.ACTIVE, "1.0.0", "");
    assertView("c.jar", State.REFUSED, "1.0.0", "provides storage gs, as b.jar does");

    Files.delete(plugins.resolve("b.jar"));
    reconcile();
    assertView("c.jar", State.ACTIVE, "1.0.0", "");
    drop(noting("e2d.discovery.dns", "0.2.0").header("E2D-Discovery-Types", "dns/a"), "own.jar");
    reconcile();
    assertView("own.jar", State.ACTIVE, "0.2.0", "");
  }

  /** This also holds for a bundle that was not started, so that its services are unknown. */
  @Test
  void replacementMustProvideWhatTheOriginalDoes() throws Exception {
    String service = "osgi.service;objectClass:List<String>=\"some.Shell,some.Other\"";
    notStarted(
        noting("e2d.shell", "0.1.0")
            .header("Provide-Capability", service)
            .header("Service-Component", "OSGI-INF/*.xml"));
    drop(Jar.bundle("e2d.shell", "0.2.0"), "empty.jar");
    reconcile();
    assertView(
        "empty.jar",
        State.REFUSED,
        "0.2.0",
        "lacks any component (Service-Component), the service some.Other, the service"
            + " some.Shell, which e2d.shell 0.1.0 of e2d has");
    assertEquals("0.1.0", bundle("e2d.shell").getVersion().toString());

    drop(
        noting("e2d.shell", "0.2.0")
            .header("Provide-Capability", service)
            .header("Service-Component", "OSGI-INF/*.xml"),
        "empty.jar");
    reconcile();
    assertEquals("0.2.0", bundle("e2d.shell").getVersion().toString());
  }
}
