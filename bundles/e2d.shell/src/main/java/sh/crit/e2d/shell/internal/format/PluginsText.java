package sh.crit.e2d.shell.internal.format;

import java.util.List;
import sh.crit.e2d.api.service.PluginView;
import sh.crit.e2d.api.service.PluginView.State;

/** Formats plugins as a table, followed by the reasons why some are not active. */
public final class PluginsText {
  private PluginsText() {}

  public static String of(List<PluginView> plugins, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen).table(table(plugins, screen)).gap();
    plugins.stream()
        .filter(plugin -> !plugin.reason().isEmpty())
        .forEach(plugin -> page.item(tone(plugin), called(plugin) + " " + plugin.reason()));
    return page.text();
  }

  private static TextTable table(List<PluginView> plugins, TextLayout screen) {
    TextTable table =
        new TextTable(List.of("NAME", "VERSION", "STATE", "PROVIDES", "FILE", "REPLACES", "SINCE"));
    plugins.forEach(
        p ->
            table.row(
                tone(p),
                p.name(),
                p.version(),
                EnumNames.of(p.state()),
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
