package sh.crit.e2d.launcher.internal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.StorageOffers;
import sh.crit.e2d.launcher.internal.framework.BundleOffers;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;

/**
 * The discovery types and storage schemes that the installed OSGi bundles provide.
 *
 * @param types the values for {@code discovery.type}, each optionally followed by a semicolon and
 *     its requirements
 * @param schemes the URL schemes for {@code snapshot.file}
 * @param plugins a description of the plugins directory, for error messages
 */
record AvailableTypes(Set<String> types, Set<String> schemes, String plugins) {
  private static final String ANYWAY = "the node starts anyway";
  private static final String STARTS = ANYWAY + ", because it has data";

  static AvailableTypes by(InstallLayout layout) throws E2dException {
    try {
      return new AvailableTypes(
          BundleOffers.DISCOVERY_TYPES.of(layout),
          BundleOffers.STORAGE_SCHEMES.of(layout),
          BundleOffers.plugins(layout));
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "launcher.offers",
          layout.home().toString(),
          "a bundle of e2d at " + layout.home() + " cannot be read: " + e.getMessage(),
          e);
    }
  }

  /** Returns a loader that accepts only the available types and schemes. */
  ConfigurationLoader loaderAcceptingOnlyAvailable(ConfigurationLoader loader) {
    return loader.with(types, this::serves, "; or the plugin for it is missing: " + plugins);
  }

  private boolean serves(String scheme) {
    return StorageOffers.serve(schemes, scheme);
  }

  /**
   * Returns a loader that also accepts the given discovery type and any storage scheme, because the
   * plugin for them may be added later.
   */
  ConfigurationLoader loaderAlsoAccepting(String type, ConfigurationLoader loader) {
    Set<String> all = new TreeSet<>(types);
    if (!names().contains(type)) {
      all.add(type);
    }
    return loader.with(all, scheme -> true, "");
  }

  /**
   * Returns a warning for the discovery type and for each storage scheme that is configured, but
   * that no bundle provides. Used for a node that starts anyway, because it has data or lacks only
   * the plugin of its second store.
   */
  List<ConfigurationProblem> missing(String type, Set<String> named, LoadResult.Loaded read) {
    List<ConfigurationProblem> missing = new ArrayList<>();
    if (!type.equals("static") && !names().contains(type)) {
      missing.add(problem(read, Keys.DISCOVERY_TYPE, type, String.join(", ", names())));
    }
    named.stream()
        .filter(scheme -> !serves(scheme))
        .map(scheme ->
            problem(read, keyOf(scheme, read.configuration()), scheme, String.join(", ", schemes)))
        .forEach(missing::add);
    return missing;
  }

  /**
   * Returns the discovery problems, such as missing credentials, as warnings. Used for a node that
   * has data, and therefore starts anyway.
   */
  static List<ConfigurationProblem> tolerated(LoadResult read) {
    return read.problems().stream()
        .map(each ->
            new ConfigurationProblem(each.code(), each.origin(), each.message() + "; " + STARTS))
        .toList();
  }

  /** Returns the key of the backup store that needs a scheme, which may include a host. */
  private static Key<?> keyOf(String scheme, Configuration read) {
    Predicate<String> needs = url -> url.startsWith(scheme.contains(":") ? scheme : scheme + ":");
    return read.get(Keys.SNAPSHOT_FILE).filter(needs).isEmpty()
            && read.get(Keys.SNAPSHOT_SECONDARY).filter(needs).isPresent()
        ? Keys.SNAPSHOT_SECONDARY
        : Keys.SNAPSHOT_FILE;
  }

  private ConfigurationProblem problem(
      LoadResult.Loaded read, Key<?> key, String name, String offered) {
    return new ConfigurationProblem(
        ErrorCode.BAD_CONFIGURATION,
        read.origin(key),
        "'"
            + name
            + "': no bundle provides it; "
            + (key.equals(Keys.SNAPSHOT_SECONDARY) ? ANYWAY : STARTS)
            + ", and waits for a plugin ("
            + plugins
            + "); available: "
            + offered);
  }

  /** Returns the names of the discovery types, without the requirements that follow them. */
  private Set<String> names() {
    return types.stream()
        .map(entry -> entry.split(";", 2)[0].strip())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
