package sh.crit.e2d.plugins.internal.deploy;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import sh.crit.e2d.plugins.internal.check.BundleIdentity;

/** The OSGi bundles that ship with e2d, as opposed to plugins. */
public final class ShippedBundles {
  private static final String OURS = "e2d.";
  private static final String BY_REFERENCE = "reference:";

  /**
   * The bundles that cannot be replaced: those on e2d's class path, and this bundle, which performs
   * the replacements.
   */
  private static final Set<String> FIXED =
      Set.of("e2d.api", "e2d.spi", "e2d.internal", "e2d.ownership", "e2d.launcher", "e2d.plugins");

  private static final String REMEDY =
      " it is not replaced while e2d runs: stop the node, replace the jar in"
          + " bundles/, start the node";

  private final BundleContext context;

  public ShippedBundles(BundleContext context) {
    this.context = context;
  }

  /** The bundle with this name, if there is one. */
  public Optional<Bundle> bundle(String symbolicName) {
    return all().stream().filter(b -> symbolicName.equals(b.getSymbolicName())).findFirst();
  }

  /** All bundles of e2d, without the framework. */
  public List<Bundle> all() {
    return Arrays.stream(context.getBundles())
        .filter(b -> b.getBundleId() != Constants.SYSTEM_BUNDLE_ID)
        .filter(b -> !b.getLocation().startsWith(Deployer.LOCATION))
        .toList();
  }

  /** Whether the launcher starts this bundle only on demand, and has not started it yet. */
  public boolean awaitsDemand(Bundle bundle) {
    String names = String.valueOf(context.getProperty("e2d.available.bundles"));
    return bundle.getState() == Bundle.INSTALLED
        && List.of(names.split(",", -1)).contains(bundle.getSymbolicName());
  }

  /** Returns why a plugin must not have this symbolic name; empty if the name is allowed. */
  public Optional<String> objection(String symbolicName) {
    if (FIXED.contains(symbolicName)) {
      return Optional.of("is " + symbolicName + ", which all other bundles need;" + REMEDY);
    }
    Optional<Bundle> bundle = bundle(symbolicName);
    if (bundle.isPresent()
        && (!symbolicName.startsWith(OURS) || original(bundle.get()).isEmpty())) {
      return Optional.of(
          "is "
              + symbolicName
              + ", which is part of e2d ("
              + bundle.get().getVersion()
              + ");"
              + REMEDY);
    }
    return Optional.empty();
  }

  /**
   * Describes the services, components and packages that e2d's own bundle offers and the plugin
   * that is to replace it lacks. Empty if the plugin lacks none.
   */
  static Optional<String> missing(Bundle own, BundleIdentity plugin) {
    Set<String> missing =
        new TreeSet<>(BundleIdentity.promises(header -> own.getHeaders("").get(header)));
    missing.removeAll(plugin.promises());
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "lacks "
                + String.join(", ", missing)
                + ", which "
                + plugin.symbolicName()
                + " "
                + own.getVersion()
                + " of e2d has; build it from the sources of e2d");
  }

  /** The jar that a bundle was installed from, if it is known. */
  public static Optional<Path> original(Bundle bundle) {
    String location = bundle.getLocation();
    return location.startsWith(BY_REFERENCE + "file:")
        ? Optional.of(Path.of(URI.create(location.substring(BY_REFERENCE.length()))))
            .filter(Files::isRegularFile)
        : Optional.empty();
  }
}
