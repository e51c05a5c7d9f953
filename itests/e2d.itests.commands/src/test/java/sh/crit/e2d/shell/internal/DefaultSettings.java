package sh.crit.e2d.shell.internal;

import java.util.List;
import java.util.Map;
import java.util.Set;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.internal.command.Settings;
import sh.crit.e2d.config.internal.edit.SettingChange;

/** The settings of a node without a file, which can be read but not changed. */
final class DefaultSettings implements Settings {
  private final LoadResult.Loaded defaults =
      (LoadResult.Loaded) new ConfigurationLoader(Set.of()).load(source(), Map.of());

  @Override
  public ConfigurationSource source() {
    return new ConfigurationSource.None();
  }

  @Override
  public Map<String, String> environment() {
    return Map.of();
  }

  @Override
  public PluginSettings plugins() {
    return new PluginSettings(List.of());
  }

  @Override
  public Set<String> discoveryTypes() {
    return Set.of();
  }

  @Override
  public State state() {
    return new State(defaults, defaults, true);
  }

  @Override
  public LoadResult check(ConfigurationSource.Edited content, List<SettingChange> changes) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void adopt(List<SettingChange> changes) {
    throw new UnsupportedOperationException();
  }
}
