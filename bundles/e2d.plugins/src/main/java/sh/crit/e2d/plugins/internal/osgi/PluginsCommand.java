package sh.crit.e2d.plugins.internal.osgi;

import java.util.List;
import java.util.Locale;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.internal.node.PluginView;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.internal.node.Plugins;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;
import sh.crit.e2d.spi.command.TextTable;

/** Lists the plugins as a table, followed by the reasons why some are not active. */
@Component
@CommandSpec(
    name = "plugins",
    summary = "lists the files in plugins/ and their state",
    section = Section.STATE)
public final class PluginsCommand implements Command {
  private final Plugins directory;

  @Activate
  public PluginsCommand(@Reference Plugins directory) {
    this.directory = directory;
  }

  @Override
  public CommandResult<?> run(Call call) {
    return new CommandResult<>(
        directory.plugins(),
        PluginsCommand::text,
        all -> all.stream().allMatch(each -> each.state() == PluginView.State.ACTIVE));
  }

  public static String text(List<PluginView> plugins, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen).table(table(plugins, screen)).gap();
    plugins.stream()
        .filter(plugin -> !plugin.reason().isEmpty())
        .forEach(plugin -> page.item(tone(plugin), called(plugin) + " " + plugin.reason()));
    return page.text();
  }

  private static TextTable table(List<PluginView> plugins, TextLayout screen) {
    TextTable table =
        new TextTable(List.of("NAME", "VERSION", "STATE", "PROVIDES", "FILE", "REPLACES", "SINCE"));
    plugins.forEach(p ->
        table.row(
            tone(p),
            p.name(),
            p.version(),
            p.state().name().toLowerCase(Locale.ROOT),
            String.join(", ", p.provides()),
            p.file(),
            p.replaces(),
            screen.time(p.since())));
    return table;
  }

  private static String called(PluginView plugin) {
    return plugin.file().isEmpty() ? plugin.name() : "plugins/" + plugin.file();
  }

  private static TextStyle tone(PluginView plugin) {
    if (plugin.state() == State.REFUSED) {
      return TextStyle.BAD;
    }
    return plugin.state() == State.ACTIVE ? TextStyle.PLAIN : TextStyle.WARN;
  }
}
