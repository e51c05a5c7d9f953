package sh.crit.e2d.db.service;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static sh.crit.e2d.testkit.osgi.BundleOptions.configAdmin;
import static sh.crit.e2d.testkit.osgi.BundleOptions.declarativeServices;
import static sh.crit.e2d.testkit.osgi.BundleOptions.dependency;
import static sh.crit.e2d.testkit.osgi.BundleOptions.packaged;
import static sh.crit.e2d.testkit.osgi.BundleOptions.shared;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.db.ClusterRecord;
import sh.crit.e2d.db.ClusterRecord.Seat;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.test.TestEtcd;
import sh.crit.e2d.db.test.WithEtcd;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.testkit.osgi.BundleFramework;

/** Runs the packaged bundle in a real framework, used by a bundle that only has its API. */
@WithEtcd
class DbOSGiTest {
  @TempDir Path dir;
  @RegisterExtension final BundleFramework framework = new BundleFramework();

  @BeforeEach
  void start() throws Exception {
    framework.start(
        dir.resolve("cache"),
        shared(
            "sh.crit.e2d.api.",
            "sh.crit.e2d.spi.",
            "sh.crit.e2d.internal.",
            "org.slf4j",
            "org.slf4j.event",
            "org.slf4j.spi",
            "org.slf4j.helpers"),
        configAdmin(),
        declarativeServices(),
        // Only its classes are needed. Started, it would take over the streams of this process.
        dependency("org.apache.felix.gogo.runtime").noStart(),
        packaged("e2d.db.service"));
  }

  @Test
  void aBundleUsesTheServiceWithItsOwnRecords(E2dbConfig config) throws Exception {
    BundleContext context = framework.context();
    ServiceTracker<Object, Object> services =
        new ServiceTracker<>(context, "sh.crit.e2d.db.E2db", null);
    // Looks among all services, because the service's class comes from another class loader than
    // this test's.
    services.open(true);
    assertNull(services.getService(), "a service without a configuration");
    context.registerService(NodeService.class, appliance(), null);
    framework.configure(
        "sh.crit.e2d.db",
        Map.of("endpoints", new String[] {TestEtcd.clientUrl()}, "namespace", config.namespace()));
    assertNotNull(services.waitForService(30_000));

    Bundle client = context.installBundle(clientBundle().toUri().toString());
    client.start();
    ServiceTracker<Callable<String>, Callable<String>> results =
        new ServiceTracker<>(context, context.createFilter("(client=e2db)"), null);
    results.open();
    Callable<String> result = results.waitForService(30_000);
    assertEquals("[Thing[id=1, name=one, color=RED]] by name of 2", result.call());
    assertEquals("{\"id\":2,\"name\":\"two\",\"color\":\"BLUE\"}", command("get", "thing", "2"));
    assertEquals(List.of(new Seat("n1", "http://n1:2380", "http://n1:2379")), tickets());
  }

  /** An appliance whose only working method returns its status. */
  private static NodeService appliance() {
    MemberView member =
        new MemberView(
            "n1",
            "a1",
            "http://n1:2380",
            "http://n1:2379",
            MemberView.Role.LEADER,
            MemberView.Status.HEALTHY,
            1,
            1,
            Optional.empty(),
            "",
            "");
    NodeStatusView status =
        new NodeStatusView(
            "n1",
            NodeStatus.RUNNING,
            "",
            "c1",
            3,
            List.of(member),
            "n1",
            "",
            0,
            false,
            "",
            "",
            "",
            true,
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            NodeStatusView.BackupHealth.PENDING,
            Optional.empty(),
            List.of(),
            List.of());
    return (NodeService)
        Proxy.newProxyInstance(
            NodeService.class.getClassLoader(),
            new Class<?>[] {NodeService.class},
            (proxy, method, arguments) -> method.getName().equals("nodeStatus") ? status : null);
  }

  /** Returns what the node's service wrote about its own cluster. */
  private static List<Seat> tickets() {
    E2dbConfig config =
        E2dbConfig.of(TestEtcd.clientUrl()).withPassingNamespace(ClusterRecord.NAMESPACE);
    try (E2db db = E2db.connect(config)) {
      E2dbTable<ClusterRecord> clusters = db.table(ClusterRecord.class);
      return await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> clusters.get("c1"), Optional::isPresent)
          .orElseThrow()
          .members();
    }
  }

  /** Calls a command as Gogo does, which finds commands by the properties of their services. */
  private Object command(String name, Object... words) throws Exception {
    BundleContext context = framework.context();
    String filter = "(&(osgi.command.scope=e2db)(osgi.command.function=" + name + "))";
    ServiceReference<?>[] found = context.getAllServiceReferences(null, filter);
    assertEquals(1, found.length, filter);
    Object function = context.getService(found[0]);
    Class<?> type =
        function.getClass().getClassLoader().loadClass("org.apache.felix.service.command.Function");
    return type.getMethods()[0].invoke(function, null, List.of(words));
  }

  /** Builds a bundle of one class, without component descriptions. */
  private Path clientBundle() throws IOException {
    Manifest manifest = new Manifest();
    Attributes main = manifest.getMainAttributes();
    main.putValue("Manifest-Version", "1.0");
    main.putValue("Bundle-ManifestVersion", "2");
    main.putValue("Bundle-SymbolicName", "client");
    main.putValue("Bundle-Version", "1.0.0");
    main.putValue("Bundle-Activator", Client.class.getName());
    main.putValue(
        "Import-Package",
        "sh.crit.e2d.db,sh.crit.e2d.db.cache,sh.crit.e2d.db.lock,org.osgi.framework");
    Path jar = dir.resolve("client.jar");
    try (OutputStream out = Files.newOutputStream(jar);
        JarOutputStream entries = new JarOutputStream(out, manifest)) {
      String place = Client.class.getName().replace('.', '/');
      for (String name : List.of(place, place + "$Thing", place + "$Color")) {
        entries.putNextEntry(new JarEntry(name + ".class"));
        try (InputStream in = Client.class.getResourceAsStream("/" + name + ".class")) {
          in.transferTo(entries);
        }
        entries.closeEntry();
      }
    }
    return jar;
  }
}
