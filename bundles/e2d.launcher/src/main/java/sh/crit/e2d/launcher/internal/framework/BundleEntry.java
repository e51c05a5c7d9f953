package sh.crit.e2d.launcher.internal.framework;

import java.nio.file.Path;
import java.util.List;

/**
 * A bundle to install.
 *
 * @param name the artifact's name, for messages
 * @param jar its file
 * @param startOrder lower ones start earlier and stop later; at least 1
 * @param optional whether e2d continues without it if it does not start
 * @param library whether it only provides classes and is never started
 * @param later whether it starts only after the node's etcd had time to start
 * @param onDemand the needs for which it is started; empty if it always starts
 */
public record BundleEntry(
    String name,
    Path jar,
    int startOrder,
    boolean optional,
    boolean library,
    boolean later,
    List<String> onDemand) {
  /** The start order if a feature has none. */
  public static final int DEFAULT_ORDER = 50;

  public BundleEntry {
    onDemand = List.copyOf(onDemand);
  }
}
