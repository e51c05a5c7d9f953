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
 * The configuration that {@link ConfigCommand} works on: that of a running node, or only a file.
 */
public interface Settings {

  /**
   * The configuration now and after a restart.
   *
   * @param running whether a node uses it
   */
  record State(LoadResult.Loaded inForce, LoadResult.Loaded atRestart, boolean running) {}

  ConfigurationSource source();

  /** The node's environment variables. */
  Map<String, String> environment();

  PluginSettings plugins();

  /** The values of {@code discovery.type}, as OSGi bundles declare them. */
  Set<String> discoveryTypes();

  /**
   * Returns the current values.
   *
   * @throws E2dException BAD_CONFIGURATION if there are none
   */
  State state() throws E2dException;

  /** Checks the content that the file would have after these changes. */
  LoadResult check(ConfigurationSource.Edited content, List<SettingChange> changes)
      throws E2dException;

  /**
   * Reloads the file, which already contains these changes, and returns when the bundles have
   * received them.
   *
   * @throws E2dException if the node refuses the file
   */
  void adopt(List<SettingChange> changes) throws E2dException;
}
