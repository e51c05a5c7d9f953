package sh.crit.e2d.internal.node;

import java.util.List;

/** The plugins of a running e2d process. Any thread; returns at once. */
public interface Plugins {
  /** The files of {@code plugins/} by name, then e2d's own bundles that provide something. */
  List<PluginView> plugins();
}
