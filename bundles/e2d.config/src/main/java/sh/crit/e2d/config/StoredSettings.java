package sh.crit.e2d.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.internal.command.ConfigCommand;
import sh.crit.e2d.config.internal.command.Settings;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.spi.command.Command;

/** Carries out the commands about settings while no node uses the configuration. */
public final class StoredSettings {
  private final ConfigCommand command;

  /** Reads a configuration as the start of a node would. */
  public interface Loader {
    LoadResult load(ConfigurationSource source) throws E2dException;

    /** The values of {@code discovery.type}, as bundles declare them. */
    Set<String> discoveryTypes();
  }

  /**
   * @param home the directory of the appliance
   */
  public StoredSettings(
      ConfigurationSource source,
      Loader loader,
      PluginSettings plugins,
      Path home,
      Map<String, String> environment) {
    Preflight machine = new Preflight(Optional.of(home), environment);
    this.command = new ConfigCommand(new Stored(source, loader, plugins, machine, environment));
  }

  public Command command() {
    return command;
  }

  private record Stored(
      ConfigurationSource source,
      Loader loader,
      PluginSettings plugins,
      Preflight machine,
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
      Preflight.Report report = machine.checkChange(loaded, changes);
      return loaded
          .with(plugins.problems(loaded), plugins.warnings(loaded))
          .with(report.problems(), report.warnings());
    }

    @Override
    public void adopt(List<SettingChange> changes) {
      // The node reads the file when it starts.
    }
  }
}
