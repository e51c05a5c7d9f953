package sh.crit.e2d.internal.node;

import java.util.List;

/** The plugins of a running appliance. Any thread; returns at once. */
public interface Plugins {
  /**
   * The files of {@code plugins/} by name, then the appliance's own bundles that provide something.
   */
  List<PluginView> plugins();
}
