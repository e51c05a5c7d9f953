package sh.crit.e2d.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.internal.command.ConfigCommand;
import sh.crit.e2d.config.internal.command.Settings;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.spi.command.Command;

/** Runs the config commands while no node uses the configuration. */
public final class StoredSettings {
  private final ConfigCommand command;

  /** Reads a configuration in the same way as a starting node. */
  public interface Loader {
    LoadResult load(ConfigurationSource source) throws E2dException;

    /** Checks whether this machine could start a node after a change of these keys. */
    Preflight.Report check(ConfigurationSource.Edited content, List<Key<?>> keys)
        throws E2dException;

    /** The possible values of {@code discovery.type}, as OSGi bundles declare them. */
    Set<String> discoveryTypes();
  }

  public StoredSettings(
      ConfigurationSource source,
      Loader loader,
      PluginSettings plugins,
      Map<String, String> environment) {
    this.command = new ConfigCommand(new Stored(source, loader, plugins, environment));
  }

  public Command command() {
    return command;
  }

  private record Stored(
      ConfigurationSource source,
      Loader loader,
      PluginSettings plugins,
      Map<String, String> environment)
      implements Settings {

    @Override
    public Set<String> discoveryTypes() {
      return loader.discoveryTypes();
    }

    @Override
    public State state() throws E2dException {
      LoadResult result = loader.load(source);
      if (result instanceof LoadResult.Loaded loaded) {
        return new State(loaded, loaded, false);
      }
      throw ((LoadResult.Rejected) result).error();
    }

    @Override
    public LoadResult check(ConfigurationSource.Edited content, List<SettingChange> changes)
        throws E2dException {
      LoadResult result = loader.load(content);
      if (!(result instanceof LoadResult.Loaded loaded)) {
        return result;
      }
      Preflight.Report report = loader.check(content, SettingChange.keys(changes));
      return loaded.with(report.problems(), report.warnings());
    }

    @Override
    public void adopt(List<SettingChange> changes) {
      // Nothing to do: no node is running, and a node reads the file when it starts.
    }
  }
}
