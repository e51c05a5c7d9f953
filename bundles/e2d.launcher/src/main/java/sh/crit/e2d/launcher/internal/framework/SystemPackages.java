package sh.crit.e2d.launcher.internal.framework;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Collections;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import org.osgi.framework.Constants;

/**
 * The packages of the class path that the launcher shares with bundles. Each library's manifest
 * lists its exported packages and versions, so an update of a library needs no change here.
 */
public final class SystemPackages {
  /**
   * The symbolic names of the shared libraries. Logging is shared because the launcher configures
   * it, and JLine because it does not find the terminal when it runs as a bundle. The others are
   * used by several bundles. As bundles of their own, they would slow the start, and could only be
   * restarted together with the bundles that use them anyway.
   */
  private static final Set<String> SHARED =
      Set.of(
          "slf4j.api",
          "com.google.gson",
          "org.yaml.snakeyaml",
          "org.jline",
          "org.osgi.service.cm",
          "org.osgi.service.component",
          "org.osgi.service.log",
          "org.osgi.util.converter",
          "org.osgi.util.function",
          "org.osgi.util.promise",
          "e2d.api",
          "e2d.spi",
          "e2d.internal",
          "e2d.ownership");

  private SystemPackages() {}

  /** The value of the framework property for extra system packages. */
  public static String export(ClassLoader classPath) {
    TreeMap<String, String> exports = new TreeMap<>();
    try {
      for (URL url : Collections.list(classPath.getResources("META-INF/MANIFEST.MF"))) {
        try (InputStream in = url.openStream()) {
          Attributes manifest = new Manifest(in).getMainAttributes();
          String name = symbolicName(manifest);
          String packages = manifest.getValue(Constants.EXPORT_PACKAGE);
          if (SHARED.contains(name) && packages != null) {
            exports.put(name, packages);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the class path cannot be read", e);
    }
    return String.join(",", exports.values());
  }

  private static String symbolicName(Attributes manifest) {
    String value = manifest.getValue(Constants.BUNDLE_SYMBOLICNAME);
    return value == null ? "" : value.split(";", 2)[0].trim();
  }
}
