package sh.crit.e2d.itests.chaos.cluster;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Trees;

/** A cloud that describes its machines in a file, which nodes read with {@link PlatformPlugin}. */
final class PlayedPlatform implements AutoCloseable {
  static final String TYPE = "chaos/platform";

  private static final String MANIFEST =
      """
      Manifest-Version: 1.0
      Bundle-ManifestVersion: 2
      Bundle-SymbolicName: chaos.platform
      Bundle-Version: 1.0.0
      E2D-Discovery-Types: %s;needs=dir+self
      Import-Package: sh.crit.e2d.api.error,sh.crit.e2d.api.model,sh.crit.e2d.spi.discovery
      Service-Component: component.xml
      """
          .formatted(TYPE);

  private static final String COMPONENT =
      """
      <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="chaos.platform">
        <property name="e2d.discovery.type" value="%s"/>
        <service><provide interface="sh.crit.e2d.spi.discovery.DiscoveryProvider"/></service>
        <implementation class="%s"/>
      </scr:component>
      """
          .formatted(TYPE, PlatformPlugin.class.getName());

  private final Path plugins;
  private final Path dir;
  private final Map<String, String> lines = new TreeMap<>();

  /** Installs the plugin by a mount, which other users of the appliance do not see. */
  PlayedPlatform(Path home, Path dir) {
    this.plugins = home.resolve("plugins");
    this.dir = Trees.make(dir);
    Path copy = dir.resolve("plugins");
    Commands.run(List.of(), "cp -r " + plugins + " " + copy);
    pack(copy.resolve("platform.jar"));
    Commands.run(List.of(), "chmod -R go-w " + copy);
    Commands.run(List.of(), "mount --bind " + copy + " " + plugins);
  }

  private static void pack(Path file) {
    String entry = PlatformPlugin.class.getName().replace('.', '/') + ".class";
    InputStream manifest = new ByteArrayInputStream(MANIFEST.getBytes(StandardCharsets.UTF_8));
    try (InputStream code = PlatformPlugin.class.getResourceAsStream("/" + entry);
        JarOutputStream jar =
            new JarOutputStream(Files.newOutputStream(file), new Manifest(manifest))) {
      jar.putNextEntry(new JarEntry("component.xml"));
      jar.write(COMPONENT.getBytes(StandardCharsets.UTF_8));
      jar.putNextEntry(new JarEntry(entry));
      code.transferTo(jar);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Publishes these machines. Earlier ones stay as they were last described. */
  void describe(List<CloudMachine> machines) {
    for (CloudMachine each : machines) {
      lines.put(
          each.id(), String.join(",", each.id(), each.host(), each.zone(), each.state().name()));
    }
    Path next = Trees.write(dir.resolve("next"), String.join("\n", lines.values()));
    try {
      Files.move(next, dir.resolve(PlatformPlugin.MACHINES), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the settings with which the node on a machine asks this platform. */
  String settings(String id) {
    return "discovery.type: %s%ndiscovery.matches: {dir: \"%s\", self: %s}%n"
        .formatted(TYPE, dir, id);
  }

  /** Whether the node on a machine has let its termination go on. */
  boolean isReleased(String id) {
    return Files.exists(dir.resolve(id));
  }

  @Override
  public void close() {
    Commands.run(List.of(), "umount --lazy " + plugins);
  }
}
