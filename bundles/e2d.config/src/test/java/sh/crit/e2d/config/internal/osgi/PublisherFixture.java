package sh.crit.e2d.config.internal.osgi;

import static org.ops4j.pax.exam.CoreOptions.composite;
import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;
import static sh.crit.e2d.testkit.osgi.BundleOptions.configAdmin;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.ops4j.pax.exam.Option;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.testkit.osgi.BundleFramework;

/** A publisher in a real framework with the real Config Admin. */
abstract class PublisherFixture {
  static final String CORE = "sh.crit.e2d.core";
  static final String ETCD = "sh.crit.e2d.etcd";
  static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path directory;
  Path file;
  @RegisterExtension final BundleFramework framework = new BundleFramework();
  ConfigurationAdmin admin;
  ConfigurationPublisher publisher;
  final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void setUp() throws Exception {
    file = directory.resolve("e2d.yaml");
    log.start();
    logger().addAppender(log);
    startFramework(frameworkProperty("e2d.config.file").value(file.toString()));
  }

  @AfterEach
  void tearDown() {
    if (publisher != null) {
      publisher.deactivate();
      // This waits for a reload in progress, which writes below the temporary directory.
      publisher.disclose();
    }
    logger().detachAppender(log);
  }

  static Logger logger() {
    return (Logger) LoggerFactory.getLogger(ConfigurationPublisher.class);
  }

  void startFramework(Option... properties) throws IOException {
    framework.start(directory.resolve("cache"), configAdmin(), composite(properties));
    admin = framework.service(ConfigurationAdmin.class);
  }

  /**
   * Restarts the framework as that of a node with a memory, and returns the line of its dataDir.
   */
  String startAsNode() throws Exception {
    framework.stop();
    startFramework(
        frameworkProperty("e2d.config.file").value(file.toString()),
        frameworkProperty("e2d.dataDir").value(directory.resolve("data").toString()));
    return "dataDir: " + directory.resolve("data") + "\n";
  }

  void publish() {
    publisher =
        new ConfigurationPublisher(framework.context(), admin, Map.of(), Duration.ofMillis(50));
  }

  /**
   * A value of an existing configuration, or null.
   *
   * <p>Uses the list of configurations, because getting a configuration by its PID would create it,
   * and an existing one may be deleted before it is read.
   */
  Object property(String pid, String key) {
    try {
      Configuration[] found = admin.listConfigurations("(service.pid=" + pid + ")");
      return found == null ? null : found[0].getProperties().get(key);
    } catch (IllegalStateException e) {
      return null; // The configuration was deleted after it was listed.
    } catch (IOException | InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  long changes(String pid) throws IOException {
    return admin.getConfiguration(pid, "?").getChangeCount();
  }

  List<String> logged(Level level) {
    List<String> lines = new ArrayList<>();
    for (ILoggingEvent event : List.copyOf(log.list)) {
      if (event.getLevel() == level) {
        lines.add(event.getFormattedMessage());
      }
    }
    return lines;
  }

  void install(String name, String headers) throws Exception {
    Path jar = directory.resolve(name + ".jar");
    String manifest =
        "Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: "
            + name
            + "\n"
            + headers;
    try (OutputStream out = Files.newOutputStream(jar)) {
      Manifest parsed =
          new Manifest(new ByteArrayInputStream(manifest.getBytes(StandardCharsets.UTF_8)));
      new JarOutputStream(out, parsed).close();
    }
    framework.context().installBundle(jar.toUri().toString());
  }
}
