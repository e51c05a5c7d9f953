package sh.crit.e2d.launcher.internal.framework;

import java.nio.file.Path;
import java.util.List;

/**
 * A bundle to install.
 *
 * @param name the artifact's name, for messages
 * @param jar the bundle's file
 * @param startOrder bundles with lower values start earlier and stop later; at least 1
 * @param optional whether e2d continues if the bundle does not start
 * @param library whether the bundle only provides classes and is never started
 * @param later whether the bundle starts only after the node's etcd has had time to start
 * @param onDemand the triggers that start the bundle (see PluginLoader); empty if it always starts
 */
public record BundleEntry(
    String name,
    Path jar,
    int startOrder,
    boolean optional,
    boolean library,
    boolean later,
    List<String> onDemand) {
  /** The start order of a bundle whose feature specifies none. */
  public static final int DEFAULT_ORDER = 50;

  public BundleEntry {
    onDemand = List.copyOf(onDemand);
  }
}
