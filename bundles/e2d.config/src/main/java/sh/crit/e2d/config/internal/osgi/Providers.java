package sh.crit.e2d.config.internal.osgi;

import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Keys;

/**
 * Lists the discovery types and storage schemes that the installed bundles provide or that are
 * already in use, so that a change in a running node is checked as it would be at a start.
 */
final class Providers {
  private static final String DISCOVERY = "E2D-Discovery-Types";
  private static final String STORAGE = "E2D-Storage-Schemes";

  private final BundleContext context;

  Providers(BundleContext context) {
    this.context = context;
  }

  /**
   * Returns the available discovery types; empty if no bundle declares any. The active type's
   * required environment variables are dropped from its entry: the node already runs, and no edit
   * of the file could add a missing variable.
   */
  Set<String> discoveryTypes(Configuration inForce) {
    String type = inForce.get(Keys.DISCOVERY_TYPE);
    Set<String> types =
        declared(DISCOVERY, "e2d.available.discovery").stream()
            .map(entry -> name(entry).equals(type) ? bare(entry) : entry)
            .collect(Collectors.toCollection(TreeSet::new));
    if (!types.isEmpty()) {
      types.add(type);
    }
    return types;
  }

  private static String bare(String entry) {
    return entry.replaceAll(";\\s*env[a-z-]*=[^;]*", "");
  }

  /** Returns the available storage schemes, in addition to the built-in ones. */
  Set<String> storageSchemes(Configuration inForce) {
    Set<String> schemes = declared(STORAGE, "e2d.available.storage");
    Stream.of(Keys.SNAPSHOT_FILE, Keys.SNAPSHOT_SECONDARY)
        .flatMap(key -> inForce.get(key).stream())
        .filter(url -> url.contains("://"))
        .forEach(url -> schemes.add(url.substring(0, url.indexOf("://"))));
    return schemes;
  }

  /**
   * @param available the name of the framework property that lists the header entries of plugins
   *     that are loaded on demand
   */
  private Set<String> declared(String header, String available) {
    Set<String> all = new TreeSet<>();
    for (Bundle bundle : context.getBundles()) {
      entries(bundle.getHeaders("").get(header)).forEach(all::add);
    }
    Set<String> taken = all.stream().map(Providers::name).collect(Collectors.toSet());
    entries(context.getProperty(available)).filter(e -> !taken.contains(name(e))).forEach(all::add);
    return all;
  }

  private static String name(String entry) {
    return entry.split(";", 2)[0].strip();
  }

  private static Stream<String> entries(String list) {
    return Arrays.stream((list == null ? "" : list).split(",", -1))
        .map(String::strip)
        .filter(each -> !each.isEmpty());
  }
}
