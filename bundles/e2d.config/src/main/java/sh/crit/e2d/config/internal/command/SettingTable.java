package sh.crit.e2d.config.internal.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.Setting;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.schema.PluginSetting;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;
import sh.crit.e2d.spi.http.Proxies;

/**
 * The rows that {@code config show} prints: all configuration keys, the settings of plugins, and
 * the proxy settings from the environment.
 */
record SettingTable(Settings.State state, PluginSettings plugins) {
  private static final List<String> TITLES = List.of("KEY", "VALUE", "FROM");
  private static final int WIDEST = 60;

  /**
   * The value of a key.
   *
   * @param atRestart the value that a restart would use
   * @param secret whether the values are masked. The shell reads this field to keep secrets out of
   *     its history
   */
  record Row(String key, String value, String origin, String atRestart, boolean secret) {
    boolean waits() {
      return !value.equals(atRestart);
    }
  }

  List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    for (Key<?> key : Keys.all()) {
      if (key.equals(Keys.PLUGIN_SETTINGS)) {
        entries(key).forEach(name -> rows.add(row(new SettingChange(key, name, Optional.empty()))));
      } else {
        rows.add(row(new SettingChange(key, "", Optional.empty())));
      }
    }
    Proxies.ofEnvironment()
        .shown()
        .forEach((name, value) -> rows.add(new Row(name, value, "environment", value, false)));
    return rows;
  }

  /**
   * Returns the entry names of a map-valued key: those that are set, and those that plugins
   * declare.
   */
  Set<String> entries(Key<?> key) {
    Set<String> names = new TreeSet<>();
    for (LoadResult.Loaded each : List.of(state.inForce(), state.atRestart())) {
      if (each.configuration().get(key) instanceof Map<?, ?> entries) {
        entries.keySet().forEach(name -> names.add(name.toString()));
      }
    }
    if (key.equals(Keys.PLUGIN_SETTINGS)) {
      plugins.all().forEach(setting -> names.add(setting.name()));
    }
    return names;
  }

  /** The row of the key or the entry that a change is about. */
  Row row(SettingChange of) {
    Setting now = setting(state.inForce(), of);
    String later = setting(state.atRestart(), of).value();
    boolean same =
        of.valueIn(state.inForce().configuration())
            .equals(of.valueIn(state.atRestart().configuration()));
    boolean unseen = !same && later.equals(Setting.NOT_SHOWN) && now.value().equals(later);
    String atRestart = unseen ? "(another, not shown)" : later;
    return new Row(now.key(), now.value(), now.origin(), atRestart, plugins.isSecret(of));
  }

  private Setting setting(LoadResult.Loaded loaded, SettingChange of) {
    if (of.entry().isEmpty()) {
      return Setting.of(loaded, of.key());
    }
    boolean ofPlugin = of.key().equals(Keys.PLUGIN_SETTINGS);
    Optional<String> value =
        of.valueIn(loaded.configuration())
            .map(Object::toString)
            .or(() ->
                plugins.find(of.entry()).filter(any -> ofPlugin).flatMap(PluginSetting::fallback))
            .filter(text -> !text.isEmpty())
            .map(text -> plugins.isSecret(of) ? Setting.NOT_SHOWN : text);
    ValueOrigin origin =
        loaded.given().get(of.key()) instanceof GivenValue.Pairs pairs
            ? pairs.pairs().stream()
                .filter(pair -> of.isEntry(pair.name()))
                .map(pair -> pair.value().origin())
                .findFirst()
                .orElse(null)
            : null;
    return new Setting(of.name(), value.orElse(""), Setting.origin(origin));
  }

  /** Formats the table. Lines are never wrapped or truncated, because scripts search them. */
  static String text(List<Row> rows, TextLayout screen) {
    String format =
        "%-"
            + width(rows, Row::key, TITLES.get(0))
            + "s  %-"
            + width(rows, row -> shown(row.value()), TITLES.get(1))
            + "s  %s";
    List<String> lines = new ArrayList<>(List.of(format.formatted(TITLES.toArray())));
    for (Row row : rows) {
      String mark = row.waits() ? "; a restart would use " + word(row.atRestart()) : "";
      String line = format.formatted(row.key(), shown(row.value()), row.origin() + mark);
      lines.add(
          screen.paint(row.waits() ? TextStyle.WARN : TextStyle.PLAIN, TextLayout.clean(line)));
    }
    return String.join("\n", lines);
  }

  private static int width(List<Row> rows, Function<Row, String> cell, String title) {
    return rows.stream()
        .map(cell)
        .mapToInt(String::length)
        .filter(n -> n < WIDEST)
        .reduce(title.length(), Math::max);
  }

  private static String shown(String value) {
    return value.isEmpty() ? "-" : value;
  }

  /** Formats a value for use in a sentence. */
  static String word(String value) {
    return value.isEmpty() ? "nothing" : value;
  }
}
