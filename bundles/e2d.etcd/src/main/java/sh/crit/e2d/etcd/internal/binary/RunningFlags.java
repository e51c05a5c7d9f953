package sh.crit.e2d.etcd.internal.binary;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Tells the other OSGi bundles which {@code etcd.flags} the running etcd has, because they may
 * differ from the configured ones. They are kept in memory, because reading the disk could hang.
 */
public final class RunningFlags {
  private static final Map<NodeFiles, List<String>> OF_NODE = new ConcurrentHashMap<>();

  private RunningFlags() {}

  /** Returns each flag as {@code --name=value}; empty if the node runs no etcd. */
  public static Optional<List<String>> of(NodeFiles node) {
    return Optional.ofNullable(OF_NODE.get(node));
  }

  public static void begin(NodeFiles node, List<String> flags) {
    OF_NODE.put(node, flags);
  }

  public static void end(NodeFiles node) {
    OF_NODE.remove(node);
  }
}
