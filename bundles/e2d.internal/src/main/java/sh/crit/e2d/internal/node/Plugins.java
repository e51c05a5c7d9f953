package sh.crit.e2d.internal.node;

import java.util.List;

/** The plugins of a running e2d process. May be called from any thread, and returns at once. */
public interface Plugins {
  /**
   * Returns the files in {@code plugins/}, sorted by name, followed by e2d's own OSGi bundles that
   * provide a configurable feature.
   */
  List<PluginView> plugins();
}
