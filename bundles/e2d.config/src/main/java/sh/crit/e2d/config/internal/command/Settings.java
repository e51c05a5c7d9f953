package sh.crit.e2d.config.internal.command;

import java.util.List;
import java.util.Map;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.internal.edit.SettingChange;

/**
 * The configuration that {@link ConfigCommand} works on. It is either the configuration of a
 * running node, or a file that no node is using.
 */
public interface Settings {

  /**
   * The configuration that is in effect now, and the one that a restart would use.
   *
   * @param running whether a node is running with this configuration
   */
  record State(LoadResult.Loaded inForce, LoadResult.Loaded atRestart, boolean running) {}

  ConfigurationSource source();

  /** The node's environment variables. */
  Map<String, String> environment();

  PluginSettings plugins();

  /** The possible values of {@code discovery.type}, as OSGi bundles declare them. */
  Set<String> discoveryTypes();

  /**
   * Returns the current values.
   *
   * @throws E2dException BAD_CONFIGURATION if there is no valid configuration
   */
  State state() throws E2dException;

  /** Checks the content that the file would have after these changes. */
  LoadResult check(ConfigurationSource.Edited content, List<SettingChange> changes)
      throws E2dException;

  /**
   * Reloads the file, which already contains these changes, and returns when the OSGi bundles have
   * received them.
   *
   * @throws E2dException if the node rejects the file
   */
  void adopt(List<SettingChange> changes) throws E2dException;
}
