package sh.crit.e2d.config.internal.command;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.edit.Refusals;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.model.TypedText;
import sh.crit.e2d.config.internal.schema.PluginSetting;
import sh.crit.e2d.config.internal.schema.ValueShape;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * Shows and changes settings. The operator's file remains the single source of truth, so each
 * change is written there.
 */
@Component
@CommandSpec(
    name = "config show",
    summary = "shows every value, including defaults, and its source",
    section = Section.SETTINGS)
@CommandSpec(
    name = "config get",
    summary = "prints the value of a key",
    section = Section.SETTINGS,
    arguments = "KEY")
@CommandSpec(
    name = "config set",
    summary = "sets one or more keys in the configuration file and in the running node",
    section = Section.SETTINGS,
    arguments = "KEY VALUE...",
    flags = "--unset KEYS: comma-separated keys to remove in the same step")
@CommandSpec(
    name = "config unset",
    summary = "removes keys from the configuration file, and from the running node",
    section = Section.SETTINGS,
    arguments = "KEY...")
public final class ConfigCommand implements Command {
  private static final Map<Key<?>, String> CHOICES =
      Map.of(
          Keys.CLUSTER_SIZE, "1 3 5 7",
          Keys.RECOVERY, "automatic manual",
          Keys.HEALING, "automatic manual",
          Keys.COMPANION_OF, "kubeadm kubespray k3s rke2 systemd",
          Keys.SNAPSHOT_INTERVAL, "auto",
          Keys.SNAPSHOT_COMPRESSION, "none gzip zstd",
          Keys.SNAPSHOT_FORMAT, "sealed e2d",
          Keys.ALERTS_FORMAT, "json slack alertmanager");

  private final Settings settings;

  @Activate
  public ConfigCommand(@Reference Settings settings) {
    this.settings = settings;
  }

  /** The changes that a call of {@code config set} or {@code config unset} asks for. */
  public static List<SettingChange> changes(Call call) throws E2dException {
    if (call.name().equals("config unset")) {
      return SettingChange.parse(List.of(), call.arguments());
    }
    return SettingChange.parse(call.arguments(), TypedText.values(call.value("--unset")));
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    Optional<Path> named = call.path(call.value("--config"));
    if (named.isPresent()
        && !(settings.source() instanceof ConfigurationSource.File own && own.is(named.get()))) {
      throw new E2dException(
          ErrorCode.NOT_RUNNING,
          "config",
          named.get().toString(),
          "no node runs with " + named.get());
    }
    return switch (call.name()) {
      case "config show" -> new CommandResult<>(table().rows(), SettingTable::text);
      case "config get" -> get(SettingChange.of(call.argument(), Optional.empty()));
      default ->
          new CommandResult<>(
              new FileChange(settings, changes(call)).make(call), ChangeReport::text);
    };
  }

  private CommandResult<?> get(SettingChange key) throws E2dException {
    SettingTable table = table();
    if (key.key().equals(Keys.PLUGIN_SETTINGS)
        && !key.entry().isEmpty()
        && !table.entries(key.key()).contains(key.entry())) {
      throw Refusals.refused(key + " " + settings.plugins().unknown(key.entry()));
    }
    return new CommandResult<>(table.row(key), (row, screen) -> TextLayout.clean(row.value()));
  }

  private SettingTable table() throws E2dException {
    return new SettingTable(settings.state(), settings.plugins());
  }

  @Override
  public List<String> complete(Call call) {
    List<String> typed = call.arguments();
    try {
      if (call.name().equals("config set") && typed.size() % 2 == 1) {
        return values(SettingChange.of(typed.get(typed.size() - 1), Optional.empty()));
      }
      List<String> names = new ArrayList<>();
      SettingTable table = table();
      for (Key<?> key : Keys.all()) {
        if (!call.name().equals("config unset")
            || table.state().atRestart().given().containsKey(key)) {
          names.add(key.fullName());
          table.entries(key).forEach(entry -> names.add(key + "." + entry));
        }
      }
      return names.stream().filter(name -> !typed.contains(name)).toList();
    } catch (E2dException e) {
      return typed.isEmpty() ? Keys.all().stream().map(Key::fullName).toList() : List.of();
    }
  }

  private List<String> values(SettingChange of) {
    if (of.key().equals(Keys.PLUGIN_SETTINGS)) {
      return settings.plugins().find(of.entry()).map(PluginSetting::choices).orElse(List.of());
    } else if (of.key().equals(Keys.DISCOVERY_TYPE)) {
      return settings.discoveryTypes().stream()
          .map(t -> t.split(";", 2)[0].strip())
          .distinct()
          .sorted()
          .toList();
    }
    return TypedText.values(
        of.key().shape() == ValueShape.FLAG ? "true false" : CHOICES.getOrDefault(of.key(), ""));
  }
}
