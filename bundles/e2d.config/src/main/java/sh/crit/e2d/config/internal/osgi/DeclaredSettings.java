package sh.crit.e2d.config.internal.osgi;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.internal.schema.MetatypeReader;
import sh.crit.e2d.config.internal.schema.PluginSetting;

/**
 * Finds the settings that plugins declare, and caches them until the plugins change. Thread-safe.
 */
final class DeclaredSettings {
  private static final Logger LOG = LoggerFactory.getLogger(DeclaredSettings.class);

  private final BundleContext context;
  private PluginSettings known;

  DeclaredSettings(BundleContext context) {
    this.context = context;
  }

  /** Whether a bundle is a plugin that may declare settings. */
  static boolean mayDeclare(Bundle bundle) {
    String name = String.valueOf(bundle.getSymbolicName());
    return bundle.getBundleId() != 0
        && !name.startsWith("e2d.")
        && !name.startsWith("org.apache.felix.");
  }

  synchronized void forget() {
    known = null;
  }

  /**
   * Returns the declared settings. Besides the installed bundles, this reads the jars in the plugin
   * directory, because a starting node has not installed its plugins yet.
   */
  synchronized PluginSettings get() {
    if (known == null) {
      String directory = context.getProperty("e2d.plugins");
      List<PluginSetting> all = new ArrayList<>();
      if (directory != null) {
        all.addAll(PluginSettings.in(Path.of(directory)).all());
      }
      Stream.of(context.getBundles())
          .filter(DeclaredSettings::mayDeclare)
          .forEach(bundle -> all.addAll(of(bundle)));
      known = new PluginSettings(all);
    }
    return known;
  }

  private static List<PluginSetting> of(Bundle bundle) {
    List<PluginSetting> all = new ArrayList<>();
    try {
      Enumeration<String> paths = bundle.getEntryPaths(MetatypeReader.FOLDER);
      for (String path : paths == null ? List.<String>of() : Collections.list(paths)) {
        URL entry = path.endsWith(".xml") ? bundle.getEntry(path) : null;
        if (entry != null) {
          try (InputStream in = entry.openStream()) {
            all.addAll(MetatypeReader.read(in));
          }
        }
      }
    } catch (IOException | IllegalStateException e) {
      LOG.warn("the settings of {} cannot be read: {}", bundle.getSymbolicName(), e.getMessage());
    }
    return all;
  }
}
