package sh.crit.e2d.plugins.internal.check;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;
import org.osgi.framework.namespace.ExecutionEnvironmentNamespace;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleWiring;
import sh.crit.e2d.common.text.Clauses;

/**
 * What this e2d process offers to plugins.
 *
 * @param packages the packages that the framework exports, with their versions
 * @param environments the attributes of the framework's execution environments
 * @param java the version of Java
 */
public record PluginPlatform(
    Map<String, Version> packages, List<Map<String, Object>> environments, int java) {
  private static final List<String> INTERFACES =
      List.of(
          "sh.crit.e2d.api.", "sh.crit.e2d.spi.", "sh.crit.e2d.internal.", "sh.crit.e2d.ownership");
  private static final String ENVIRONMENT = "osgi.ee";

  /** The difference between a class file's major version and the Java version. */
  private static final int CLASS_OFFSET = 44;

  private static final String UPDATE = "; an update of the plugin or of e2d is needed";
  private static final String UPDATE_JAVA =
      "; run it on that Java, or build the plugin for this one";

  public PluginPlatform {
    packages = Map.copyOf(packages);
    environments = List.copyOf(environments);
  }

  /** The platform of the framework that a bundle runs in. */
  public static PluginPlatform of(BundleContext context) {
    BundleWiring system =
        context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).adapt(BundleWiring.class);
    Map<String, Version> packages = new TreeMap<>();
    for (BundleCapability each : system.getCapabilities(PackageNamespace.PACKAGE_NAMESPACE)) {
      String name = (String) each.getAttributes().get(PackageNamespace.PACKAGE_NAMESPACE);
      packages.put(
          name, (Version) each.getAttributes().get(PackageNamespace.CAPABILITY_VERSION_ATTRIBUTE));
    }
    List<Map<String, Object>> environments =
        system
            .getCapabilities(ExecutionEnvironmentNamespace.EXECUTION_ENVIRONMENT_NAMESPACE)
            .stream()
            .map(BundleCapability::getAttributes)
            .toList();
    return new PluginPlatform(packages, environments, Runtime.version().feature());
  }

  /**
   * Whether a package or class belongs to e2d's API, SPI or internal interfaces, which the launcher
   * shares with all bundles.
   */
  public static boolean isInterface(String name) {
    return INTERFACES.stream().anyMatch(name::startsWith);
  }

  /**
   * Returns why a jar cannot run in this process; empty if it can. Imports of packages that other
   * bundles may provide are not checked.
   */
  Optional<String> objection(JarContent jar) {
    return imports(jar)
        .or(() -> exports(jar))
        .or(() -> environment(jar))
        .or(() -> classes(jar))
        .or(() -> missingApi(jar));
  }

  private static Optional<String> missingApi(JarContent jar) {
    return jar.missingApi().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "needs "
                + String.join(", ", jar.missingApi())
                + ", which this e2d does not have"
                + UPDATE);
  }

  /**
   * Refuses exports of packages that e2d exports, because other bundles would use the plugin's
   * classes instead of e2d's own.
   */
  private Optional<String> exports(JarContent jar) {
    List<String> taken =
        Clauses.of(jar.header(Constants.EXPORT_PACKAGE)).stream()
            .flatMap(clause -> clause.paths().stream())
            .filter(packages::containsKey)
            .sorted()
            .toList();
    return taken.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "exports "
                + String.join(", ", taken)
                + ", which belongs to e2d; build it without that export");
  }

  private Optional<String> imports(JarContent jar) {
    Map<String, String> wrong = new TreeMap<>();
    for (Clauses.Clause clause : Clauses.of(jar.header(Constants.IMPORT_PACKAGE))) {
      Map<String, String> parameters = clause.parameters();
      if (!"optional".equals(parameters.get("resolution:"))) {
        String range = parameters.getOrDefault(Constants.VERSION_ATTRIBUTE, "0");
        clause.paths().stream()
            .filter(PluginPlatform::isInterface)
            .forEach(name -> version(name, range).ifPresent(why -> wrong.put(name, why)));
      }
    }
    return wrong.isEmpty()
        ? Optional.empty()
        : Optional.of(String.join(", ", wrong.values()) + UPDATE);
  }

  private Optional<String> version(String name, String range) {
    Version here = packages.get(name);
    String wanted = "needs " + name + (range.equals("0") ? "" : " " + range);
    if (here == null) {
      return Optional.of(wanted + ", which this e2d does not have");
    }
    try {
      return new VersionRange(range).includes(here)
          ? Optional.empty()
          : Optional.of(wanted + ", but this e2d has " + here);
    } catch (IllegalArgumentException e) {
      return Optional.of(wanted + ", which is not a version range");
    }
  }

  private Optional<String> environment(JarContent jar) {
    for (Clauses.Clause clause : Clauses.of(jar.header(Constants.REQUIRE_CAPABILITY))) {
      String filter = clause.parameters().get("filter:");
      if (clause.paths().contains(ENVIRONMENT) && filter != null && !matches(filter)) {
        return Optional.of("needs " + filter + ", but this e2d runs on Java " + java + UPDATE_JAVA);
      }
    }
    return Optional.empty();
  }

  private boolean matches(String filter) {
    try {
      var parsed = FrameworkUtil.createFilter(filter);
      return environments.stream().anyMatch(parsed::matches);
    } catch (InvalidSyntaxException e) {
      return false;
    }
  }

  private Optional<String> classes(JarContent jar) {
    int wanted = jar.newestClass() - CLASS_OFFSET;
    return wanted > java
        ? Optional.of(
            "has classes for Java " + wanted + ", but this e2d runs on Java " + java + UPDATE_JAVA)
        : Optional.empty();
  }
}
