package sh.crit.e2d.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.Spelling;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.schema.MetatypeReader;
import sh.crit.e2d.config.internal.schema.PluginSetting;

/** The settings that plugins declare, against which {@code plugins.settings} is checked. */
public final class PluginSettings {
  private final Map<String, PluginSetting> byName = new TreeMap<>();

  /** If two declarations have the same name, the later one wins. */
  public PluginSettings(List<PluginSetting> declared) {
    declared.forEach(each -> byName.put(each.name(), each));
  }

  /** Reads the settings that the jars in a directory declare. Unreadable jars are skipped. */
  public static PluginSettings in(Path directory) {
    List<PluginSetting> all = new ArrayList<>();
    String[] names = directory.toFile().list();
    for (String name : names == null ? List.<String>of() : new TreeSet<>(List.of(names))) {
      if (name.endsWith(".jar") && Files.isRegularFile(directory.resolve(name))) {
        all.addAll(inJar(directory.resolve(name)));
      }
    }
    return new PluginSettings(all);
  }

  private static List<PluginSetting> inJar(Path jar) {
    List<PluginSetting> all = new ArrayList<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (entry.getName().startsWith(MetatypeReader.FOLDER) && entry.getName().endsWith(".xml")) {
          all.addAll(MetatypeReader.read(zip.getInputStream(entry)));
        }
      }
      return List.copyOf(all);
    } catch (IOException e) {
      // Skip the jar. The node reports the problem when it tries to install the jar.
      return List.of();
    }
  }

  /** Returns all settings, sorted by name. */
  public List<PluginSetting> all() {
    return List.copyOf(byName.values());
  }

  public Optional<PluginSetting> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /**
   * Whether the setting, which may be a plugin's or e2d's own, has a value that must not be shown.
   */
  public boolean isSecret(SettingChange of) {
    if (of.key().equals(Keys.PLUGIN_SETTINGS)) {
      return isSecret(of.entry());
    }
    // Entry names are checked too, because plugins without settings of their own take their tokens
    // from discovery.matches.
    return of.key().hidden() || of.entry().matches("(?i).*(token|passw|secret|credential).*");
  }

  /** Whether a plugin setting is secret. To be safe, an undeclared setting is treated as secret. */
  private boolean isSecret(String name) {
    return find(name).map(PluginSetting::isSecret).orElse(true);
  }

  /** Returns the message for an unknown setting, with a suggestion. */
  public String unknown(String name) {
    return "is not a setting of any plugin; "
        + Spelling.nearest(name, byName.keySet())
            .map(near -> "did you mean " + Keys.PLUGIN_SETTINGS + "." + near + "?")
            .orElse(
                "copy its plugin to plugins/, or see e2d config show for the settings that exist");
  }

  /** Returns a problem for each value that its declaration does not allow. */
  public List<ConfigurationProblem> problems(LoadResult.Loaded loaded) {
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (GivenValue.Pair pair : given(loaded)) {
      try {
        find(pair.name()).ifPresent(setting -> setting.parse(pair.value().text()));
      } catch (IllegalArgumentException e) {
        String shown = isSecret(pair.name()) ? "" : MessageText.quoted(pair.value().text()) + " ";
        problems.add(problem(pair, pair.name(), shown + e.getMessage()));
      }
    }
    return problems;
  }

  /**
   * Returns warnings about unknown and missing settings, and about secrets that every user can
   * read. Unknown and missing settings are not errors, because plugins may be added and removed.
   */
  public List<ConfigurationProblem> warnings(LoadResult.Loaded loaded) {
    Map<String, String> values = loaded.configuration().get(Keys.PLUGIN_SETTINGS);
    Map<String, ConfigurationProblem> warnings = new LinkedHashMap<>();
    for (GivenValue.Pair pair : given(loaded)) {
      Optional<PluginSetting> known = find(pair.name());
      if (known.isEmpty()) {
        warnings.put(pair.name(), problem(pair, pair.name(), unknown(pair.name())));
      } else if (known.get().isSecret() && ConfigurationLoader.isReadByAll(pair.value().origin())) {
        warnings.put(pair.name(), problem(pair, pair.name(), ConfigurationLoader.READ_BY_ALL));
      }
      all().stream()
          .filter(other -> known.isPresent() && other.pid().equals(known.get().pid()))
          .filter(other ->
              other.required() && other.fallback().isEmpty() && !values.containsKey(other.name()))
          .forEach(other ->
              warnings.putIfAbsent(
                  other.name(), problem(pair, other.name(), "is required by its plugin; set it")));
    }
    return List.copyOf(warnings.values());
  }

  private static List<GivenValue.Pair> given(LoadResult.Loaded loaded) {
    return loaded.given().get(Keys.PLUGIN_SETTINGS) instanceof GivenValue.Pairs pairs
        ? pairs.pairs()
        : List.of();
  }

  private static ConfigurationProblem problem(GivenValue.Pair at, String name, String message) {
    ValueOrigin origin = at.value().origin();
    String key = Keys.PLUGIN_SETTINGS + "." + MessageText.printable(name);
    return new ConfigurationProblem(
        ErrorCode.BAD_CONFIGURATION, new ValueOrigin(origin.source(), origin.line(), key), message);
  }

  /** Returns the plugin settings as Config Admin properties, by PID. Invalid values are omitted. */
  public Map<String, Map<String, Object>> properties(Configuration configuration) {
    Map<String, Map<String, Object>> all = new TreeMap<>();
    configuration
        .get(Keys.PLUGIN_SETTINGS)
        .forEach((name, text) ->
            find(name)
                .ifPresent(setting ->
                    valid(setting, text)
                        .ifPresent(value ->
                            all.computeIfAbsent(setting.pid(), pid -> new TreeMap<>())
                                .put(setting.id(), value))));
    return all;
  }

  private static Optional<Object> valid(PluginSetting setting, String text) {
    try {
      return Optional.of(setting.parse(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
