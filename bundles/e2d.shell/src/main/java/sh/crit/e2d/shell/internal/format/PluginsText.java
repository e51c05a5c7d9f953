package sh.crit.e2d.shell.internal.format;

import java.util.List;
import sh.crit.e2d.api.service.PluginView;
import sh.crit.e2d.api.service.PluginView.State;

/** Formats plugins as a table, followed by the reasons why some are not active. */
public final class PluginsText {
  private PluginsText() {}

  /** The text, without a line end after the last line. */
  public static String of(List<PluginView> plugins, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen).table(table(plugins)).gap();
    plugins.stream()
        .filter(plugin -> !plugin.reason().isEmpty())
        .forEach(plugin -> page.item(tone(plugin), called(plugin) + " " + plugin.reason()));
    return page.text();
  }

  private static TextTable table(List<PluginView> plugins) {
    TextTable table =
        new TextTable(
            new TextTable.Column("NAME", false),
            new TextTable.Column("VERSION", false),
            new TextTable.Column("STATE", false),
            new TextTable.Column("PROVIDES", false),
            new TextTable.Column("FILE", false),
            new TextTable.Column("REPLACES", false),
            new TextTable.Column("SINCE", false));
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
                p.since()));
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
