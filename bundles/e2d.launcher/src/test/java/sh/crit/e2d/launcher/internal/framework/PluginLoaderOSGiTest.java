package sh.crit.e2d.launcher.internal.framework;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.testkit.osgi.BundleOptions.bundleAt;
import static sh.crit.e2d.testkit.osgi.BundleOptions.configAdmin;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.ConfigurationAdmin;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.snapshot.SnapshotFiles;
import sh.crit.e2d.testkit.osgi.BundleFramework;

class PluginLoaderOSGiTest {
  private static final String TYPES = "E2D-Discovery-Types";
  private static final String SCHEMES = "E2D-Storage-Schemes";
  private static final String OFFERED = "cloud, https://*.cloud.test";

  @TempDir Path directory;
  private TestInstallation nodeService;
  @RegisterExtension final BundleFramework framework = new BundleFramework();
  private Path jar;

  @BeforeEach
  void unpack() throws Exception {
    nodeService = new TestInstallation(directory.resolve("home")).feature("runtime");
    InstallLayout layout = nodeService.layout();
    jar = Files.createDirectory(layout.plugins().resolve("available")).resolve("cloud.jar");
    Files.move(
        nodeService.bundle("cloud", false, false, TYPES, "cloud/tags", SCHEMES, OFFERED).jar(),
        jar);
    Files.createDirectories(layout.availablePlugins().getParent());
    Files.writeString(
        layout.availablePlugins(),
        String.join("\t", "cloud.jar", Sha256.of(jar), "cloud/tags;needs=*", OFFERED) + "\n");
  }

  private PluginLoader start(String type, String... headersOfAnother) throws Exception {
    PluginLoader loader = new PluginLoader(AvailablePlugin.of(nodeService.layout()), type);
    Path other = nodeService.bundle("other", false, false, headersOfAnother).jar();
    framework.start(directory.resolve("cache"), configAdmin(), bundleAt(other));
    loader.attach(framework.context());
    return loader;
  }

  private Optional<Bundle> bundle(String name) {
    return Stream.of(framework.context().getBundles())
        .filter(bundle -> name.equals(bundle.getSymbolicName()))
        .findFirst();
  }

  private boolean isActive() {
    return bundle("cloud").filter(bundle -> bundle.getState() == Bundle.ACTIVE).isPresent();
  }

  @Test
  void offersAreKnownWithoutTheJar() throws Exception {
    Files.delete(jar);
    assertEquals(
        Set.of("cloud/tags;needs=*"), BundleOffers.DISCOVERY_TYPES.of(nodeService.layout()));
  }

  /** The launcher starts this framework, because the order of its start is the subject. */
  @ParameterizedTest
  @CsvSource({"other/tags, cloud other", "cloud/tags, other"})
  void theConfiguredDiscoveryIsThereWhenTheStartReturns(String offerOfAnother, String active)
      throws Exception {
    PluginLoader loader = new PluginLoader(AvailablePlugin.of(nodeService.layout()), "cloud/tags");
    BundleEntry other = nodeService.bundle("other", false, false, TYPES, offerOfAnother);
    FrameworkHost host = new FrameworkHost(directory.resolve("cache"), Map.of(), loader);
    try {
      host.start(nodeService.with(Map.of(), other));
      Object admin = host.service(ConfigurationAdmin.class.getName());
      assertEquals(
          active,
          Stream.of(FrameworkUtil.getBundle(admin.getClass()).getBundleContext().getBundles())
              .filter(bundle -> bundle.getState() == Bundle.ACTIVE)
              .filter(bundle -> bundle.getHeaders().get(TYPES) != null)
              .map(Bundle::getSymbolicName)
              .sorted()
              .collect(Collectors.joining(" ")));
    } finally {
      host.stop();
      assertTrue(host.awaitStop(Duration.ofMinutes(2).toMillis()));
    }
  }

  @Test
  void nothingIsLoadedUntilTheConfigurationNamesIt() throws Exception {
    start("static");
    assertEquals(Optional.empty(), bundle("cloud"));
    framework.configure("sh.crit.e2d.core", Map.of("discoveryType", "cloud/tags"));
    await().atMost(Duration.ofMinutes(1)).until(this::isActive);
  }

  @Test
  void aTypeThatHasChangedSinceTheLauncherReadItCounts() throws Exception {
    PluginLoader loader = new PluginLoader(AvailablePlugin.of(nodeService.layout()), "static");
    framework.start(directory.resolve("cache"), configAdmin());
    framework.configure("sh.crit.e2d.core", Map.of("discoveryType", "cloud/tags"));
    loader.attach(framework.context());
    assertTrue(isActive());
  }

  @Test
  void aStoreLoadsItsPluginWhenItIsOpened() throws Exception {
    PluginLoader loader = start("static");
    assertTrue(loader.accepts("https://Account.Cloud.test/container/name"));
    assertFalse(loader.accepts("https://elsewhere.test/.cloud.test"));
    assertFalse(loader.accepts("clouds://bucket/name"));
    assertEquals(Optional.empty(), bundle("cloud"));

    E2dException e = assertThrows(E2dException.class, () -> loader.open("cloud://bucket/name"));

    assertTrue(e.getMessage().contains("provides no storage"), e.getMessage());
    assertTrue(isActive());
  }

  @Test
  void anInstalledBundleIsPreferredUntilItIsRemoved() throws Exception {
    PluginLoader loader = start("cloud/tags", TYPES, "cloud/tags;needs=x", SCHEMES, "cloud");
    assertFalse(loader.accepts("cloud://bucket/name"));
    assertEquals(Optional.empty(), bundle("cloud"));
    bundle("other").orElseThrow().uninstall();
    await().atMost(Duration.ofMinutes(1)).until(this::isActive);
  }

  private Bundle onDemand(PluginLoader loader, String name, String need) throws Exception {
    Path file = nodeService.bundle(name, false, false).jar();
    Bundle bundle = framework.context().installBundle(file.toUri().toString());
    loader.add(
        new OnDemandBundle(List.of(need), bundle, () -> assertDoesNotThrow(() -> bundle.start())));
    return bundle;
  }

  @Test
  void aBundleOnDemandStartsWhenTheConfigurationNeedsIt() throws Exception {
    PluginLoader loader = start("dns/a");
    framework.configure("present", Map.of("a", "b"));
    assertEquals(Bundle.ACTIVE, onDemand(loader, "dns", "discovery:dns").getState());
    assertEquals(Bundle.ACTIVE, onDemand(loader, "web", "pid:present").getState());
    Bundle aws = onDemand(loader, "aws", "discovery:aws");
    Bundle backups = onDemand(loader, "backups", "pid:backups");

    framework.configure("sh.crit.e2d.core", Map.of("discoveryType", "aws/tags"));
    await().atMost(Duration.ofMinutes(1)).until(() -> aws.getState() == Bundle.ACTIVE);
    assertEquals(Bundle.INSTALLED, backups.getState());

    framework.configure("backups", Map.of("url", "file:///backups"));
    await().atMost(Duration.ofMinutes(1)).until(() -> backups.getState() == Bundle.ACTIVE);
  }

  @Test
  void aBundleOnDemandStartsForItsStoreButNotAgainAfterAStop() throws Exception {
    PluginLoader loader = start("static");
    Bundle s3 = onDemand(loader, "s3", "storage:s3");
    assertTrue(loader.accepts("s3://bucket/name"));
    assertEquals(Bundle.INSTALLED, s3.getState());

    assertThrows(E2dException.class, () -> loader.open("s3://bucket/name"));
    assertEquals(Bundle.ACTIVE, s3.getState());

    s3.stop();
    assertThrows(E2dException.class, () -> loader.open("s3://bucket/name"));
    assertEquals(Bundle.RESOLVED, s3.getState());
  }

  @Test
  void aBundleOnDemandStartsWhenItsServiceIsCalled() throws Exception {
    String type = SnapshotFiles.class.getName();
    Bundle files = onDemand(start("static"), "files", "service:" + type);
    SnapshotFiles standIn =
        (SnapshotFiles)
            framework.context().getService(framework.context().getServiceReference(type));
    assertEquals(Bundle.INSTALLED, files.getState());

    E2dException e = assertThrows(E2dException.class, () -> standIn.isDatabase(jar));

    assertTrue(e.getMessage().startsWith("the bundle files has not started yet"), e.getMessage());
    assertEquals(Bundle.ACTIVE, files.getState());
  }

  @Test
  void aChangedJarIsNotLoaded() throws Exception {
    Files.writeString(jar, "x", StandardOpenOption.APPEND);
    PluginLoader loader = start("cloud/tags");

    E2dException e = assertThrows(E2dException.class, () -> loader.open("cloud://bucket/name"));

    assertTrue(e.getMessage().contains("is not the file that came with this e2d"), e.getMessage());
    assertEquals(Optional.empty(), bundle("cloud"));
  }
}
