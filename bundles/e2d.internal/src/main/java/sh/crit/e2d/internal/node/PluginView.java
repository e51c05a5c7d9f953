package sh.crit.e2d.internal.node;

import java.util.List;

/**
 * A file in {@code plugins/}, or one of e2d's own OSGi bundles that provides a configurable
 * feature.
 *
 * @param name the bundle's symbolic name, or the name of the file if it has none
 * @param version its version, empty if it has none
 * @param file the file in {@code plugins/}; empty for a bundle of e2d
 * @param provides the features that the configuration may refer to, such as {@code discovery dns/a}
 *     or {@code storage s3}
 * @param state the plugin's state
 * @param replaces the version of e2d's own bundle that the plugin replaces; empty for none
 * @param since when the plugin entered this state, ISO-8601 in UTC; empty for a bundle of e2d
 * @param reason why the plugin is not active, or another remark, in one line; may be empty
 */
public record PluginView(
    String name,
    String version,
    String file,
    List<String> provides,
    State state,
    String replaces,
    String since,
    String reason) {
  public PluginView {
    provides = List.copyOf(provides);
  }

  /** The states of a plugin. */
  public enum State {
    /** Its bundle is active. */
    ACTIVE,
    /** The plugin lacks a dependency, which another plugin may provide. */
    WAITING,
    /** Its file is not complete yet. */
    INCOMPLETE,
    /** e2d has rejected the plugin. */
    REFUSED
  }
}
