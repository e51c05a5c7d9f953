package sh.crit.e2d.launcher.internal.framework;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleOffersTest {
  @TempDir Path home;

  private void bundle(String path, String types) throws IOException {
    Path jar = home.resolve(path);
    Files.createDirectories(jar.getParent());
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    if (types != null) {
      manifest.getMainAttributes().putValue(BundleOffers.DISCOVERY_TYPES.header(), types);
    }
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
  }

  @Test
  void readsBundlesAndPlugins() throws IOException {
    bundle("bundles/a.jar", "static");
    bundle("bundles/b.jar", null);
    bundle("plugins/c.jar", "aws/tags, aws/autoscaling-group");

    assertEquals(
        Set.of("static", "aws/tags", "aws/autoscaling-group"),
        BundleOffers.DISCOVERY_TYPES.of(InstallLayout.at(home)));
    assertEquals(Set.of(), BundleOffers.STORAGE_SCHEMES.of(InstallLayout.at(home)));
  }

  /** An unverified plugin must not change the requirements of one of e2d's own types. */
  @Test
  void pluginDoesNotChangeABuiltInType() throws IOException {
    bundle("bundles/a.jar", "file;needs=path");
    bundle("plugins/b.jar", "file;env=NOPE, other;needs=name");

    assertEquals(
        Set.of("file;needs=path", "other;needs=name"),
        BundleOffers.DISCOVERY_TYPES.of(InstallLayout.at(home)));
  }

  @Test
  void namesAPluginThatIsNotAJar() throws IOException {
    InstallLayout layout = InstallLayout.at(home);
    assertEquals(Set.of(), BundleOffers.DISCOVERY_TYPES.of(layout));
    assertTrue(
        BundleOffers.plugins(layout).endsWith("plugins holds none"), BundleOffers.plugins(layout));

    bundle("plugins/whole.jar", "a/b");
    Files.writeString(home.resolve("plugins/half.jar"), "PK");

    assertEquals(Set.of("a/b"), BundleOffers.DISCOVERY_TYPES.of(layout));
    String told = BundleOffers.plugins(layout);
    assertTrue(told.contains("plugins holds half.jar (cannot be read: "), told);
    assertTrue(told.endsWith("), whole.jar"), told);
  }

  @Test
  void rejectsABundleOfTheE2dThatIsNotAJar() throws IOException {
    Files.createDirectories(home.resolve("bundles"));
    Files.writeString(home.resolve("bundles/half.jar"), "PK");

    assertThrows(IOException.class, () -> BundleOffers.DISCOVERY_TYPES.of(InstallLayout.at(home)));
  }

  /** The node may have data that it must serve. */
  @Test
  void startsWithoutAccessToThePlugins() throws IOException {
    bundle("bundles/a.jar", "static");
    Path plugins = Files.createDirectory(home.resolve("plugins"));
    Files.setPosixFilePermissions(plugins, Set.of());
    try {
      assumeFalse(Files.isReadable(plugins), "the superuser may read everything");
      InstallLayout layout = InstallLayout.at(home);

      assertEquals(Set.of("static"), BundleOffers.DISCOVERY_TYPES.of(layout));
      String told = BundleOffers.plugins(layout);
      assertTrue(told.contains("plugins cannot be listed by this user"), told);
      assertDoesNotThrow(() -> new FeatureReader(layout, false, false, "static"));
    } finally {
      Files.setPosixFilePermissions(plugins, PosixFilePermissions.fromString("rwx------"));
    }
  }
}
