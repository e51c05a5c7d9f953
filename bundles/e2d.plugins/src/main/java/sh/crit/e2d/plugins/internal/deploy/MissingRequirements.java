package sh.crit.e2d.plugins.internal.deploy;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.namespace.BundleNamespace;
import org.osgi.framework.namespace.HostNamespace;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * Describes the requirements of an OSGi bundle that no bundle provides. It uses the manifest's
 * header names, because the resolver's own messages are hard to read.
 */
final class MissingRequirements {
  private MissingRequirements() {}

  /**
   * Describes the missing requirements in one line. Empty if none is missing, which means that the
   * bundle has failed to resolve for another reason.
   */
  static Optional<String> of(Bundle bundle, FrameworkWiring framework) {
    String missing =
        bundle.adapt(BundleRevision.class).getDeclaredRequirements(null).stream()
            .filter(MissingRequirements::isMandatory)
            .filter(need -> framework.findProviders(need).isEmpty())
            .map(MissingRequirements::text)
            .collect(Collectors.joining(", "));
    return Optional.of(missing)
        .filter(text -> !text.isEmpty())
        .map(text -> text + ", which no bundle here provides");
  }

  /** Whether a requirement must be met for the bundle to resolve, and thus to start. */
  private static boolean isMandatory(BundleRequirement need) {
    String resolution = need.getDirectives().get(Constants.RESOLUTION_DIRECTIVE);
    String effective = need.getDirectives().get(Constants.EFFECTIVE_DIRECTIVE);
    return (resolution == null || resolution.equals(Constants.RESOLUTION_MANDATORY))
        && (effective == null || effective.equals(Constants.EFFECTIVE_RESOLVE));
  }

  private static String text(BundleRequirement need) {
    String what = what(need);
    return switch (need.getNamespace()) {
      case PackageNamespace.PACKAGE_NAMESPACE -> Constants.IMPORT_PACKAGE + " " + what;
      case BundleNamespace.BUNDLE_NAMESPACE -> Constants.REQUIRE_BUNDLE + " " + what;
      case HostNamespace.HOST_NAMESPACE -> Constants.FRAGMENT_HOST + " " + what;
      default -> Constants.REQUIRE_CAPABILITY + " " + need.getNamespace() + " " + what;
    };
  }

  /** Returns the required name, followed by the rest of the filter, which is usually a version. */
  private static String what(BundleRequirement need) {
    String filter = need.getDirectives().getOrDefault(Constants.FILTER_DIRECTIVE, "");
    Matcher name =
        Pattern.compile("\\(" + Pattern.quote(need.getNamespace()) + "=([^()]*)\\)")
            .matcher(filter);
    if (!name.find()) {
      return filter;
    }
    String rest = filter.replace(name.group(), "");
    boolean all = rest.startsWith("(&") && rest.endsWith(")");
    return (name.group(1) + " " + (all ? rest.substring(2, rest.length() - 1) : rest)).trim();
  }
}
