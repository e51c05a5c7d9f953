package sh.crit.e2d.plugins.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.ops4j.pax.exam.CoreOptions.composite;
import static sh.crit.e2d.testkit.osgi.BundleOptions.dependency;
import static sh.crit.e2d.testkit.osgi.BundleOptions.shared;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.ops4j.pax.exam.Option;
import sh.crit.e2d.internal.node.PluginView.State;

/** Why a plugin is active but provides no service, according to the real runtime. */
@Timeout(120)
class UnsatisfiedComponentsOSGiTest extends PluginsFixture {
  private static final String SERVICE =
      "<service><provide interface=\"sh.crit.e2d.internal.notice.WarningSource\"/></service>";

  @Override
  Option runtime() throws IOException {
    return composite(
        shared(
            "org.osgi.service.component",
            "org.osgi.service.component.runtime",
            "org.osgi.service.component.runtime.dto",
            "org.osgi.util.function",
            "org.osgi.util.promise"),
        dependency("org.apache.felix.scr"));
  }

  @AfterEach
  void succeed() {
    System.clearProperty(Serving.FAILS);
  }

  /** A plugin with one component. */
  private static Jar serving(String attributes, String elements) throws IOException {
    return Jar.bundle("a.b", "1.0.0")
        .header("E2D-Discovery-Types", "a/b")
        .header("Import-Package", "sh.crit.e2d.internal.notice;version=\"[1,2)\"")
        .header("Service-Component", "OSGI-INF/c.xml")
        .type(Serving.class)
        .text(
            "OSGI-INF/c.xml",
            """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="a.b.C"
                immediate="true" %s>
              <implementation class="%s"/>
              %s
            </scr:component>
            """
                .formatted(attributes, Serving.class.getName(), elements));
  }

  private String reason() {
    assertEquals(State.ACTIVE, view("a.jar").state(), view("a.jar").toString());
    assertEquals(List.of(), service.warnings());
    return view("a.jar").reason();
  }

  @Test
  void serviceNeedsNoReason() throws Exception {
    drop(serving("", SERVICE), "a.jar");
    reconcile();
    assertEquals("", reason());
  }

  @Test
  void namesAMissingConfiguration() throws Exception {
    drop(serving("configuration-policy=\"require\" configuration-pid=\"a.b\"", SERVICE), "a.jar");
    reconcile();
    assertEquals("is active and provides no service: a.b.C has no configuration a.b", reason());
  }

  @Test
  void namesAMissingService() throws Exception {
    drop(
        serving("", "<reference name=\"disk\" interface=\"java.io.Closeable\"/>" + SERVICE),
        "a.jar");
    reconcile();
    assertEquals("is active and provides no service: a.b.C lacks disk", reason());

    context.registerService(java.io.Closeable.class, () -> {}, null);
    assertEquals("", reason());
  }

  @Test
  void reportsAFailureInOneLine() throws Exception {
    System.setProperty(Serving.FAILS, "true");
    drop(serving("", ""), "a.jar");
    reconcile();
    assertEquals(
        "is active and provides no service: a.b.C failed: java.lang.IllegalStateException: no disk",
        reason());
  }

  /** The component is created when its service is used for the first time. */
  @Test
  void reportsAFailureAtFirstUse() throws Exception {
    System.setProperty(Serving.FAILS, "true");
    drop(serving("", SERVICE), "a.jar");
    reconcile();
    var reference = context.getServiceReference("sh.crit.e2d.internal.notice.WarningSource");
    if (reference != null) {
      context.getService(reference);
    }
    assertTrue(
        reason().contains("a.b.C failed: java.lang.IllegalStateException: no disk"), reason());
  }

  @Test
  void bundleWithoutComponentsHasNoReason() throws Exception {
    drop(noting("a.b", "1.0.0").header("E2D-Discovery-Types", "a/b"), "a.jar");
    reconcile();
    assertEquals("is active and provides no service", reason());
  }
}
