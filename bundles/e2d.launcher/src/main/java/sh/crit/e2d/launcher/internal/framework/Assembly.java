package sh.crit.e2d.launcher.internal.framework;

import java.util.List;
import java.util.Map;

/**
 * The OSGi bundles and default configurations that e2d's feature files list.
 *
 * @param bundles the bundles in their start order
 * @param configurations default configurations by PID, or by factory~name for factories
 * @param plugins whether there are plugins, which may import from any bundle and replace it
 */
public record Assembly(
    List<BundleEntry> bundles, Map<String, Map<String, Object>> configurations, boolean plugins) {
  public Assembly {
    bundles = List.copyOf(bundles);
    configurations = Map.copyOf(configurations);
  }

  /** The names of the bundles that start only when they are needed. */
  public List<String> onDemand() {
    return bundles.stream()
        .filter(entry -> !entry.onDemand().isEmpty())
        .map(BundleEntry::name)
        .toList();
  }

  /** Returns the bundles that start after etcd if {@code later} is true, and otherwise the rest. */
  List<BundleEntry> bundles(boolean later) {
    return bundles.stream().filter(entry -> entry.later() == later).toList();
  }
}
