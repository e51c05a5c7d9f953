package sh.crit.e2d.plugins.internal.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;
import sh.crit.e2d.common.text.Clauses;

/**
 * The properties of an OSGi bundle according to its manifest.
 *
 * @param symbolicName the bundle's symbolic name
 * @param version the bundle's version
 * @param provides the discovery types and storage schemes that it implements, such as {@code
 *     discovery dns/a}
 * @param promises the services, components and packages that other bundles may rely on
 */
public record BundleIdentity(
    String symbolicName, Version version, List<String> provides, Set<String> promises) {
  private static final String DISCOVERY = "E2D-Discovery-Types";
  private static final String STORAGE = "E2D-Storage-Schemes";
  private static final String SERVICE = "osgi.service";
  private static final String OBJECT_CLASS = "objectClass";
  private static final String COMPONENTS = "Service-Component";

  public BundleIdentity {
    provides = List.copyOf(provides);
    promises = Set.copyOf(promises);
  }

  /** The discovery types and storage schemes that a bundle's manifest headers list. */
  public static List<String> provides(UnaryOperator<String> headers) {
    List<String> all = new ArrayList<>();
    Clauses.of(headers.apply(DISCOVERY))
        .forEach(c -> c.paths().forEach(p -> all.add("discovery " + p)));
    Clauses.of(headers.apply(STORAGE))
        .forEach(c -> c.paths().forEach(p -> all.add("storage " + p)));
    return all;
  }

  /**
   * The services, components and packages that a bundle offers according to its manifest headers,
   * such as {@code the service sh.crit.e2d.internal.node.Plugins}. A replacement of the bundle has
   * to offer them too.
   */
  public static Set<String> promises(UnaryOperator<String> headers) {
    Set<String> all = new TreeSet<>();
    for (Clauses.Clause clause : Clauses.of(headers.apply(Constants.PROVIDE_CAPABILITY))) {
      if (clause.paths().contains(SERVICE)) {
        clause
            .parameters()
            .forEach((name, value) -> {
              if (name.equals(OBJECT_CLASS) || name.startsWith(OBJECT_CLASS + ":")) {
                Arrays.stream(value.split(",")).forEach(s -> all.add("the service " + s));
              }
            });
      }
    }
    Clauses.of(headers.apply(Constants.EXPORT_PACKAGE))
        .forEach(clause -> clause.paths().forEach(p -> all.add("the package " + p)));
    String components = headers.apply(COMPONENTS);
    if (components != null && !components.isBlank()) {
      all.add("any component (" + COMPONENTS + ")");
    }
    return all;
  }

  /** Parses manifest headers, which must have passed {@link #problem}. */
  static BundleIdentity of(UnaryOperator<String> headers) {
    return new BundleIdentity(
        name(headers),
        Version.parseVersion(headers.apply(Constants.BUNDLE_VERSION)),
        provides(headers),
        promises(headers));
  }

  private static String name(UnaryOperator<String> headers) {
    List<Clauses.Clause> clauses = Clauses.of(headers.apply(Constants.BUNDLE_SYMBOLICNAME));
    return clauses.isEmpty() || clauses.get(0).paths().isEmpty()
        ? ""
        : clauses.get(0).paths().get(0);
  }

  /** Returns why these headers are not valid for a plugin; empty if they are valid. */
  static Optional<String> problem(UnaryOperator<String> headers) {
    if (name(headers).isEmpty()) {
      return Optional.of(
          "is not a bundle: its manifest has no "
              + Constants.BUNDLE_SYMBOLICNAME
              + "; build it with bnd");
    }
    if (!"2".equals(strip(headers.apply(Constants.BUNDLE_MANIFESTVERSION)))) {
      return Optional.of(
          "is not a bundle: its manifest has no "
              + Constants.BUNDLE_MANIFESTVERSION
              + ": 2; build it with bnd");
    }
    if (headers.apply(Constants.FRAGMENT_HOST) != null) {
      return Optional.of(
          "is a fragment of "
              + headers.apply(Constants.FRAGMENT_HOST)
              + "; a plugin is a bundle that can be started on its own");
    }
    String version = strip(headers.apply(Constants.BUNDLE_VERSION));
    try {
      return version.isEmpty()
          ? Optional.of("has no " + Constants.BUNDLE_VERSION + " in its manifest; add one")
          : Optional.ofNullable(Version.parseVersion(version)).flatMap(parsed -> Optional.empty());
    } catch (IllegalArgumentException e) {
      return Optional.of(
          Constants.BUNDLE_VERSION + " '" + version + "' is not a version; write it as 1.2.3");
    }
  }

  private static String strip(String text) {
    return text == null ? "" : text.strip();
  }

  @Override
  public String toString() {
    return symbolicName + " " + version;
  }
}
