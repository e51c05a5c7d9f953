package sh.crit.e2d.itests.appliance;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.testkit.osgi.CommandHeaders;

/** Builds plugins like an author does, and copies of the appliance's own bundles. */
final class PluginJar {
  static final String TYPE = "test/peers";
  static final String NAME = "test.peers";

  private static final String SOURCE =
      """
      package test.peers;

      import java.util.List;
      import sh.crit.e2d.api.model.HostPort;
      import sh.crit.e2d.spi.discovery.DiscoveryProvider;

      public final class Peers implements DiscoveryProvider {
        public Peers() throws Exception {
          // made
        }

        @Override
        public Answer discover(Query query) {
          // asked
          return Answer.of(
              List.of(HostPort.parse(query.matches().get("peer"), query.defaultPort())));
        }
      }
      """;
  private static final String ENDING =
      """
      package test.peers;

      import org.osgi.framework.BundleActivator;
      import org.osgi.framework.BundleContext;

      public final class Peers implements BundleActivator {
        @Override
        public void start(BundleContext context) {
          Runtime.getRuntime().halt(99);
        }

        @Override
        public void stop(BundleContext context) {}
      }
      """;
  private static final String COMPONENT =
      """
      <?xml version="1.0" encoding="UTF-8"?>
      <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="test.peers.Peers">
        <property name="e2d.discovery.type" value="test/peers"/>
        <service>
          <provide interface="sh.crit.e2d.spi.discovery.DiscoveryProvider"/>
        </service>
        <implementation class="test.peers.Peers"/>
      </scr:component>
      """;
  private static final String COMMAND_COMPONENT =
      """
      <?xml version="1.0" encoding="UTF-8"?>
      <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="test.peers.Peers" init="2">
        <service>
          <provide interface="sh.crit.e2d.spi.command.Command"/>
        </service>
        <reference name="appliance" interface="sh.crit.e2d.api.service.Appliance" parameter="0"/>
        <implementation class="test.peers.Peers"/>
        <property name="separator" value=","/>
      </scr:component>
      """;

  private PluginJar() {}

  /**
   * Builds a discovery provider that returns the peer from its configuration.
   *
   * @param spi the version range of the interface for which it is built
   */
  static Path discovery(Path dir, String version, String spi) throws IOException {
    return discovery(dir, version, spi, SOURCE);
  }

  /** Builds a provider whose constructor hangs. */
  static Path hanging(Path dir, String version) throws IOException {
    String hangs = "new java.util.concurrent.CountDownLatch(1).await();";
    return discovery(dir, version, "[1.0,2)", SOURCE.replace("// made", hangs));
  }

  /** Builds a provider that ends the process when it is called. */
  static Path exiting(Path dir, String version) throws IOException {
    return discovery(dir, version, "[1.0,2)", SOURCE.replace("// asked", "System.exit(0);"));
  }

  private static Path discovery(Path dir, String version, String spi, String code)
      throws IOException {
    Path classes = compile(dir, code);
    Manifest manifest = manifest(version);
    Attributes main = manifest.getMainAttributes();
    main.putValue("E2D-Discovery-Types", TYPE + ";needs=peer");
    main.putValue("Service-Component", "OSGI-INF/peers.xml");
    main.putValue(
        "Import-Package",
        "sh.crit.e2d.api.model;version=\"[1.0,2)\",sh.crit.e2d.api.error;version=\"[1.0,2)\","
            + "sh.crit.e2d.spi.discovery;version=\""
            + spi
            + "\"");
    main.putValue("Require-Capability", "osgi.ee;filter:=\"(&(osgi.ee=JavaSE)(version=17))\"");
    return pack(dir, manifest, classes, COMPONENT);
  }

  /** Builds the command of the template for plugins under a name. */
  static Path command(Path dir, String name) throws IOException, ReflectiveOperationException {
    String template = "docs/plugins/template/command/src/main/java/com/example/plugin";
    String code =
        Files.readString(Distribution.sources().resolve(template).resolve("ExampleCommand.java"))
            .replace("com.example.plugin", NAME)
            .replace("ExampleCommand", "Peers")
            .replace("\"example\"", "\"" + name + "\"")
            .replaceAll(
                "import org.osgi.*|@(Component|Designate|ObjectClassDefinition).*|@Activate|@Reference",
                "");
    Path classes = compile(dir, code);
    Manifest manifest = manifest("1.0.0");
    Attributes main = manifest.getMainAttributes();
    main.putValue("Service-Component", "OSGI-INF/peers.xml");
    main.putValue(
        "Import-Package", "sh.crit.e2d.api.error,sh.crit.e2d.api.service,sh.crit.e2d.spi.command");
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {classes.toUri().toURL()}, PluginJar.class.getClassLoader())) {
      main.putValue("Provide-Capability", CommandHeaders.of(loader.loadClass(NAME + ".Peers")));
    }
    return pack(dir, manifest, classes, COMMAND_COMPONENT);
  }

  /** Builds a plugin that ends the process when it is started. */
  static Path ending(Path dir) throws IOException {
    Path classes = compile(dir, ENDING);
    Manifest manifest = manifest("6.6.6");
    manifest.getMainAttributes().putValue("Bundle-Activator", "test.peers.Peers");
    manifest.getMainAttributes().putValue("Import-Package", "org.osgi.framework");
    return pack(dir, manifest, classes, COMPONENT);
  }

  private static Manifest manifest(String version) {
    Manifest manifest = new Manifest();
    Attributes main = manifest.getMainAttributes();
    main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    main.putValue("Bundle-ManifestVersion", "2");
    main.putValue("Bundle-SymbolicName", NAME);
    main.putValue("Bundle-Version", version);
    return manifest;
  }

  private static Path pack(Path dir, Manifest manifest, Path classes, String component)
      throws IOException {
    Path jar = Files.createTempFile(dir, "peers", ".made");
    try (OutputStream out = Files.newOutputStream(jar);
        JarOutputStream to = new JarOutputStream(out, manifest)) {
      add(to, "OSGI-INF/peers.xml", component.getBytes(StandardCharsets.UTF_8));
      try (Stream<Path> types = Files.list(classes.resolve("test/peers"))) {
        for (Path type : types.toList()) {
          add(to, "test/peers/" + type.getFileName(), Files.readAllBytes(type));
        }
      }
    }
    return jar;
  }

  private static Path compile(Path dir, String code) throws IOException {
    Path source = Files.createDirectories(dir.resolve("source")).resolve("Peers.java");
    Files.writeString(source, code);
    Path classes = Files.createDirectories(dir.resolve("classes"));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<String> classPath = jars("lib").map(Path::toString).toList();
    int exit =
        compiler.run(
            null,
            null,
            null,
            "--release",
            "17",
            "-cp",
            String.join(":", classPath),
            "-d",
            classes.toString(),
            source.toString());
    if (exit != 0) {
      throw new AssertionError("the plugin does not compile");
    }
    return classes;
  }

  private static Stream<Path> jars(String below) throws IOException {
    try (Stream<Path> all = Files.list(Distribution.home().resolve(below))) {
      return all.filter(p -> p.toString().endsWith(".jar")).sorted().toList().stream();
    }
  }

  private static void add(JarOutputStream jar, String name, byte[] content) throws IOException {
    jar.putNextEntry(new ZipEntry(name));
    jar.write(content);
    jar.closeEntry();
  }

  /** Builds one of the appliance's own bundles with the version of the next release. */
  static Path update(Path dir, String bundle, String version) throws IOException {
    Path jar = Files.createTempFile(dir, bundle, ".made");
    try (JarFile from = shipped(bundle)) {
      Manifest manifest = new Manifest(from.getManifest());
      manifest.getMainAttributes().putValue("Bundle-Version", version);
      try (OutputStream out = Files.newOutputStream(jar);
          JarOutputStream to = new JarOutputStream(out, manifest)) {
        for (JarEntry entry : Collections.list(from.entries())) {
          if (!entry.isDirectory() && !entry.getName().equals(JarFile.MANIFEST_NAME)) {
            try (InputStream in = from.getInputStream(entry)) {
              add(to, entry.getName(), in.readAllBytes());
            }
          }
        }
      }
    }
    return jar;
  }

  static String shippedVersion(String bundle) throws IOException {
    try (JarFile jar = shipped(bundle)) {
      return jar.getManifest().getMainAttributes().getValue("Bundle-Version");
    }
  }

  private static JarFile shipped(String bundle) throws IOException {
    return new JarFile(
        jars("bundles")
            .filter(p -> p.getFileName().toString().startsWith(bundle + "-"))
            .findFirst()
            .orElseThrow()
            .toFile());
  }

  /** Installs the jar atomically, by a rename. */
  static void drop(Path jar, Path plugins, String file) throws IOException {
    Path beside = plugins.resolve("." + file);
    Files.copy(jar, beside, StandardCopyOption.REPLACE_EXISTING);
    Files.move(beside, plugins.resolve(file), StandardCopyOption.REPLACE_EXISTING);
  }
}
