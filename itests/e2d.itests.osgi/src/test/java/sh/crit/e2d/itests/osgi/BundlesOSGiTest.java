package sh.crit.e2d.itests.osgi;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.ops4j.pax.exam.CoreOptions.composite;
import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;
import static org.ops4j.pax.exam.CoreOptions.systemPackage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.ops4j.pax.exam.Option;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.ConfigurationFile;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.data.DataDirectory;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.Plugins;
import sh.crit.e2d.launcher.internal.client.ClientTimeouts;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.launcher.internal.framework.SystemPackages;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.osgi.BundleFramework;
import sh.crit.e2d.testkit.osgi.BundleOptions;

/** Runs all bundles of the distribution in a real Felix with a real etcd. */
class BundlesOSGiTest {
  private static final String SNAPSHOT = "sh.crit.e2d.snapshot";
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @RegisterExtension final BundleFramework framework = new BundleFramework();
  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void start() throws IOException {
    Path home = Path.of(System.getProperty("e2d.distribution.dir"));
    file = Files.writeString(directory.resolve("e2d.yaml"), yaml());
    framework.start(
        directory.resolve("cache"),
        systemPackage(SystemPackages.export(BundlesOSGiTest.class.getClassLoader())),
        frameworkProperty("e2d.home").value(home.toString()),
        frameworkProperty("e2d.version").value("test"),
        frameworkProperty("e2d.config.file").value(file.toString()),
        frameworkProperty("e2d.dataDir").value(directory.resolve("data").toString()),
        bundles(home.resolve("bundles")));
  }

  private String yaml() {
    Path dataDir = directory.resolve("data");
    return String.join(
        "\n",
        "dataDir: " + dataDir,
        "host: 127.0.0.1",
        "listen.client: 127.0.0.1:" + FreePorts.next(),
        "listen.peer: 127.0.0.1:" + FreePorts.next(),
        "listen.gossip: 127.0.0.1:" + FreePorts.next());
  }

  private static Option bundles(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return composite(
          files
              .filter(file -> file.toString().endsWith(".jar"))
              .sorted()
              .map(BundleOptions::bundleAt)
              // As in the appliance, this one is not started, because it would open a console.
              .map(bundle -> bundle.start(!bundle.getURL().contains("gogo.jline")))
              .toArray(Option[]::new));
    }
  }

  private static String absentPeer() {
    return "127.0.0.1:" + FreePorts.next();
  }

  /** Stops the core first, because it would restart etcd. */
  @AfterEach
  void stopEtcd() throws Exception {
    for (Bundle bundle : framework.context().getBundles()) {
      if ("e2d.core".equals(bundle.getSymbolicName())) {
        bundle.stop();
      }
    }
    framework.service(EtcdProcess.class).stop(Duration.ofSeconds(30));
  }

  @Test
  void startsAllBundlesAndANodeAndChangesItsConfiguration() throws Exception {
    List<String> inactive =
        Arrays.stream(framework.context().getBundles())
            .filter(b -> b.getSymbolicName().startsWith("e2d."))
            .filter(b -> b.getState() != Bundle.ACTIVE)
            .map(Bundle::getSymbolicName)
            .toList();
    assertEquals(List.of(), inactive);
    for (Class<?> type :
        List.of(
            EtcdProcess.class,
            EtcdCluster.class,
            DataDirectory.class,
            Gossip.class,
            Plugins.class,
            DiscoveryProvider.class)) {
      assertNotNull(framework.service(type));
    }
    NodeService appliance = framework.service(NodeService.class);
    await("the node serves")
        .atMost(PATIENCE)
        .until(() -> appliance.nodeStatus().state() == NodeStatus.RUNNING);
    aConfigurationUpdateReachesTheRunningProvider(appliance);
    aConfigurationUpdateReachesTheRunningCore(appliance);
  }

  @Test
  void aChangeInConfigAdminIsKeptOrTakenBack() throws Exception {
    NodeService appliance = framework.service(NodeService.class);
    await().atMost(PATIENCE).until(() -> appliance.nodeStatus().state() == NodeStatus.RUNNING);
    Path other = directory.resolve("other/etcd.snapshot");
    e2d("config", "set", "snapshot.file", directory.resolve("former/etcd.snapshot").toString());

    update(SNAPSHOT, "url", other.toUri().toString());
    update(SNAPSHOT, "intervalMillis", "5m");

    await("a backup in the other store").atMost(PATIENCE).until(() -> Files.exists(other));
    assertTrue(
        e2d("config", "show")
            .matches("(?s).*snapshot.file +" + other.toUri() + " +Config Admin.*"));
    String keep = "save it with: e2d config set snapshot.file " + other.toUri();
    assertTrue(appliance.nodeStatus().warnings().toString().contains(keep));
    assertTrue(appliance.healthChecks().checks().toString().contains(keep));
    assertTrue(
        appliance
            .nodeStatus()
            .warnings()
            .toString()
            .contains("5m is not a number of milliseconds"));

    e2d("config", "set", "snapshot.file", other.toUri().toString());

    assertTrue(Files.readString(file).contains(other.toString()));
    assertFalse(appliance.nodeStatus().warnings().toString().contains("Config Admin"));
  }

  @Test
  void aPluginHasASettingAndACommand() throws Exception {
    framework.context().installBundle("greeter", GreeterJar.open()).start();
    assertEquals("hello\n", e2d("greet"));

    String answer = e2d("config", "set", "plugins.settings.greeter.times", "2");
    assertTrue(answer.contains("is 2. This is in effect."), answer);
    assertEquals("hellohello\n", e2d("greet"));

    String refusal = e2d("config", "set", "plugins.settings.greeter.times", "4");
    assertTrue(refusal.contains("4 is out of range; write a number up to 3"), refusal);
    assertEquals("hellohello\n", e2d("greet"));
  }

  /** Runs a command through the control socket, and returns all that it prints. */
  private String e2d(String... words) throws E2dException {
    NodeFiles files = new NodeFiles(directory.resolve("data"));
    await("the socket").atMost(PATIENCE).until(() -> Files.exists(files.controlSocket()));
    Call.Editor editor = ConfigurationFile.forOwnNode(new ConfigurationSource.File(file), Map.of());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new ControlClient(files, ClientTimeouts.WORK, false, editor)
        .call(List.of(words), false, out, out);
    return out.toString(StandardCharsets.UTF_8);
  }

  private void aConfigurationUpdateReachesTheRunningProvider(NodeService appliance)
      throws Exception {
    String peer = absentPeer();
    DiscoveryProvider before = framework.context().getService(fixedPeers());

    update("sh.crit.e2d.discovery.static", "initialPeers", new String[] {peer});

    await("the new peers are returned")
        .atMost(PATIENCE)
        .until(() -> answer(before).equals(List.of(peer)));
    await("they are asked for").atMost(PATIENCE).until(() -> knows(appliance, peer));
    assertSame(before, framework.context().getService(fixedPeers()));
  }

  /** Creates one provider of several. */
  private ServiceReference<DiscoveryProvider> fixedPeers() throws Exception {
    String fixed = "(" + DiscoveryProvider.TYPE_PROPERTY + "=static)";
    return framework
        .context()
        .getServiceReferences(DiscoveryProvider.class, fixed)
        .iterator()
        .next();
  }

  private static List<String> answer(DiscoveryProvider provider) throws Exception {
    return provider
        .discover(new DiscoveryProvider.Query(Map.of(), 7980, Duration.ofSeconds(5)))
        .peers()
        .stream()
        .map(HostPort::toString)
        .toList();
  }

  /** Uses another provider, which watches its file. */
  private void aConfigurationUpdateReachesTheRunningCore(NodeService before) throws Exception {
    String first = absentPeer();
    String second = absentPeer();
    long pid = before.nodeStatus().etcdPid();
    Path list = directory.resolve("peers");
    Files.writeString(list, first + "\n");

    update("sh.crit.e2d.core", "discoveryMatches", new String[] {"path=" + list});
    update("sh.crit.e2d.core", "discoveryType", "file");
    await("the file is read").atMost(PATIENCE).until(() -> knows(before, first));

    Files.writeString(list, second + "\n");
    await("the file is read again").atMost(PATIENCE).until(() -> knows(before, second));

    Files.writeString(list, "");
    await("it is reported as empty").atMost(PATIENCE).until(() -> knows(before, "is empty"));
    assertSame(before, framework.service(NodeService.class));
    assertEquals(pid, before.nodeStatus().etcdPid());
    assertEquals(NodeStatus.RUNNING, before.nodeStatus().state());
  }

  /** The last result of discovery is among the facts of the plan. */
  private static boolean knows(NodeService appliance, String words) {
    return appliance.plan().facts().stream().anyMatch(fact -> fact.contains(words));
  }

  private void update(String pid, String key, Object value) throws IOException {
    Configuration configuration =
        framework.service(ConfigurationAdmin.class).getConfiguration(pid, "?");
    Dictionary<String, Object> properties = configuration.getProperties();
    properties.put(key, value);
    configuration.update(properties);
  }
}
