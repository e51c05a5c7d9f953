package sh.crit.e2d.launcher.internal.framework;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.commands.Declaration;

/**
 * The discovery types and storage schemes that the OSGi bundles of e2d provide. They are read from
 * the bundles' manifests before the framework runs, so that e2d reports a misspelt name as an error
 * instead of waiting for a bundle to provide it.
 */
public enum BundleOffers {
  /** The values of {@code discovery.type}. */
  DISCOVERY_TYPES("E2D-Discovery-Types"),
  /** The schemes of {@code snapshot.file}. */
  STORAGE_SCHEMES("E2D-Storage-Schemes");

  /** The size limit for a manifest. No real bundle has a larger one. */
  private static final long MANIFEST_BYTES = 1L << 20;

  private final String header;

  /**
   * @param header the manifest header that lists the values a bundle provides, separated by commas
   */
  BundleOffers(String header) {
    this.header = header;
  }

  String header() {
    return header;
  }

  /**
   * Collects the values from e2d's bundles, from the plugins, and from plugins/available. An
   * unreadable plugin or plugins directory is skipped, because it must not prevent a start. The
   * running node reports it.
   *
   * @throws IOException if e2d's own bundles cannot be read
   */
  public Set<String> of(InstallLayout layout) throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path bundle : jars(layout.home().resolve("bundles"))) {
      names.addAll(namesIn(bundle));
    }
    Set<String> own = names.stream().map(BundleOffers::offered).collect(Collectors.toSet());
    for (Path plugin : pluginJars(layout)) {
      // Skips entries for values that e2d itself provides. The plugin may still be rejected, so it
      // must not change their requirements, such as mandatory settings.
      namesOf(plugin).stream().filter(name -> !own.contains(offered(name))).forEach(names::add);
    }
    Set<String> taken = names.stream().map(BundleOffers::offered).collect(Collectors.toSet());
    for (AvailablePlugin plugin : AvailablePlugin.of(layout)) {
      plugin.offers(this).stream()
          .filter(name -> !taken.contains(offered(name)))
          .forEach(names::add);
    }
    return names;
  }

  private List<String> namesOf(Path plugin) {
    try {
      return namesIn(plugin);
    } catch (IOException e) {
      log().debug("cannot read {}, so it provides nothing", plugin, e);
      return List.of();
    }
  }

  /** Returns the name in a header entry, without the requirements that follow the semicolon. */
  static String offered(String entry) {
    return entry.split(";", 2)[0].strip();
  }

  /** Describes the content of the plugins directory, for a message about a missing plugin. */
  public static String plugins(InstallLayout layout) {
    List<String> all = new ArrayList<>();
    try {
      for (Path plugin : jars(layout.plugins())) {
        all.add(plugin.getFileName() + unreadable(plugin));
      }
    } catch (AccessDeniedException e) {
      return layout.plugins() + " cannot be listed by this user; give the user read permission";
    } catch (IOException e) {
      return layout.plugins() + " cannot be listed: " + e;
    }
    return layout.plugins() + " holds " + (all.isEmpty() ? "none" : String.join(", ", all));
  }

  /** Returns a remark on why a plugin cannot be read; empty if it can be read. */
  private static String unreadable(Path plugin) {
    try {
      DISCOVERY_TYPES.namesIn(plugin);
      return "";
    } catch (IOException e) {
      return " (cannot be read: " + e.getMessage() + ")";
    }
  }

  private static List<Path> jars(Path directory) throws IOException {
    return InstallLayout.list(directory, "*.jar");
  }

  /** The commands that the plugins declare. Unreadable plugins are skipped. */
  static List<Declaration> commands(InstallLayout layout) {
    List<Declaration> all = new ArrayList<>();
    for (Path plugin : pluginJars(layout)) {
      try {
        all.addAll(Declaration.in(header(plugin, Declaration.HEADER)));
      } catch (IOException e) {
        log().debug("cannot read {}, so it has no commands", plugin, e);
      }
    }
    return all.stream().filter(each -> !each.ofProgram()).toList();
  }

  private static List<Path> pluginJars(InstallLayout layout) {
    try {
      return jars(layout.plugins());
    } catch (IOException e) {
      log().debug("cannot read {}, so it provides nothing", layout.plugins(), e);
      return List.of();
    }
  }

  /**
   * The logger is not a field, because every command reads the plugins, and most commands never set
   * up logging.
   */
  private static Logger log() {
    return LoggerFactory.getLogger(BundleOffers.class);
  }

  private List<String> namesIn(Path jar) throws IOException {
    return AvailablePlugin.entries(header(jar, header));
  }

  /** Returns a header of the jar's manifest, or null if it is absent. */
  private static String header(Path jar, String header) throws IOException {
    try (JarFile file = new JarFile(jar.toFile(), false)) {
      JarEntry entry = file.getJarEntry(JarFile.MANIFEST_NAME);
      if (entry != null && entry.getSize() > MANIFEST_BYTES) {
        throw new IOException("its manifest has " + entry.getSize() + " bytes");
      }
      Manifest manifest = file.getManifest();
      return manifest == null ? null : manifest.getMainAttributes().getValue(header);
    }
  }
}
