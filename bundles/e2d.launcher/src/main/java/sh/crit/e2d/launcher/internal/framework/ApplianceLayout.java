package sh.crit.e2d.launcher.internal.framework;

import java.nio.file.Path;

/**
 * The directories and files of the unpacked appliance.
 *
 * @param home absolute directory of the appliance
 * @param plugins bundles that users have added
 */
public record ApplianceLayout(Path home, Path plugins) {
  public ApplianceLayout {
    home = home.toAbsolutePath().normalize();
    plugins = plugins.toAbsolutePath().normalize();
  }

  public ApplianceLayout(Path home) {
    this(home, home.resolve("plugins"));
  }

  /** The OSGi feature files. */
  public Path features() {
    return home.resolve("features");
  }

  /** The jar of a bundle of e2d or of the framework. */
  public Path bundle(String artifact, String version) {
    return home.resolve("bundles").resolve(artifact + "-" + version + ".jar");
  }

  /** The index of the plugins that come with the appliance; may be absent. */
  public Path availablePlugins() {
    return home.resolve("lib").resolve("available-plugins");
  }

  /** A user's own logging configuration; may be absent. */
  public Path loggingSetup() {
    return home.resolve("config").resolve("logback.xml");
  }

  /** The program that users call. */
  public Path program() {
    return home.resolve("bin").resolve("e2d");
  }

  /** State of the installation between calls; may not be writable. */
  public Path run() {
    return home.resolve("run");
  }
}
