package sh.crit.e2d.config.internal.osgi;

import java.lang.reflect.Array;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.Setting;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.schema.Pid;
import sh.crit.e2d.config.internal.schema.PluginSetting;
import sh.crit.e2d.config.internal.values.Syntax;

/** Translates what others write to Config Admin into changes of configuration keys. */
final class PropertyChanges {
  /**
   * Maps each property that is computed from a single key, as "PID name", to that key. Properties
   * that the keys declare themselves are not listed.
   */
  private static final Map<String, Key<?>> COMPUTED =
      Map.of(
          Pid.SNAPSHOT.id() + " intervalAuto", Keys.SNAPSHOT_INTERVAL,
          Pid.S3.id() + " endpoint", Keys.S3_ENDPOINT,
          Pid.S3.id() + " spacesEndpoint", Keys.S3_ENDPOINT,
          Pid.WEB.id() + " host", Keys.LISTEN_WEB,
          Pid.WEB.id() + " port", Keys.LISTEN_WEB);

  private static final List<Key<Optional<String>>> STORES =
      List.of(Keys.SNAPSHOT_FILE, Keys.SNAPSHOT_SECONDARY);

  private PropertyChanges() {}

  /**
   * Returns the change that removes a backup store. It sets the key to off, because a node whose
   * key is merely unset keeps using the store that it remembers.
   */
  private static SettingChange off(Key<?> store) {
    return new SettingChange(store, "", Optional.of("off"));
  }

  /**
   * Returns the changes in one of e2d's own PIDs. An omitted property counts as unchanged.
   *
   * @param actual the properties in Config Admin; empty if the configuration was deleted
   * @throws IllegalArgumentException if no configuration key can express a change; the message says
   *     why
   */
  static List<SettingChange> of(
      Pid pid, Optional<Map<String, Object>> actual, Configuration inForce) {
    Map<String, Object> expected = ConfigAdminProperties.of(inForce).get(pid.id());
    if (actual.isEmpty()) {
      if (expected != null && pid != Pid.SNAPSHOT) {
        throw new IllegalArgumentException("the node needs this configuration");
      }
      return STORES.stream()
          .filter(key -> expected != null && inForce.get(key).isPresent())
          .map(PropertyChanges::off)
          .toList();
    }
    List<SettingChange> changes = new ArrayList<>();
    for (Map.Entry<String, Object> property : actual.get().entrySet()) {
      String name = property.getKey();
      Optional<Key<?>> key = key(pid, name);
      Object before =
          expected != null
              ? expected.get(name)
              : key.filter(any -> !COMPUTED.containsKey(pid.id() + " " + name))
                  .map(each -> ConfigAdminProperties.property(inForce.get(each)))
                  .orElse(property.getValue());
      if (before == null || !texts(before).equals(texts(property.getValue()))) {
        changes.addAll(
            changes(key.orElseThrow(() -> unknown(name, before)), name, before, actual.get()));
      }
    }
    return changes.stream().distinct().toList();
  }

  /** Returns the changes in a plugin's PID. An omitted property is reset to its default. */
  static List<SettingChange> of(
      String pid,
      Map<String, Object> actual,
      Map<String, Object> expected,
      PluginSettings plugins) {
    List<SettingChange> changes = new ArrayList<>();
    for (PluginSetting setting : plugins.all()) {
      Optional<String> text = text(actual.get(setting.id()));
      if (setting.pid().equals(pid) && !text.equals(text(expected.get(setting.id())))) {
        changes.add(new SettingChange(Keys.PLUGIN_SETTINGS, setting.name(), text));
      }
    }
    return changes;
  }

  private static Optional<Key<?>> key(Pid pid, String name) {
    return Keys.all().stream()
        .filter(key -> name.equals(key.properties().get(pid)))
        .findFirst()
        .or(() -> Optional.ofNullable(COMPUTED.get(pid.id() + " " + name)));
  }

  private static IllegalArgumentException unknown(String name, Object before) {
    return new IllegalArgumentException(
        MessageText.quoted(name)
            + (before == null ? " is not one of its properties" : " is derived from other settings")
            + "; e2d config show lists the keys");
  }

  private static List<SettingChange> changes(
      Key<?> key, String name, Object before, Map<String, Object> all) {
    if (key.shape().hasEntries()) {
      Map<String, String> from = entries(name, before);
      Map<String, String> to = entries(name, all.get(name));
      return Stream.concat(from.keySet().stream(), to.keySet().stream())
          .filter(entry -> !Objects.equals(from.get(entry), to.get(entry)))
          .map(entry -> new SettingChange(key, entry, Optional.ofNullable(to.get(entry))))
          .toList();
    }
    String text = text(all.get(name)).orElseThrow();
    if (STORES.stream().anyMatch(key::equals) && text.isBlank()) {
      return List.of(off(key));
    } else if (key.equals(Keys.LISTEN_WEB)) {
      String host = text(all.get("host")).orElse("");
      text =
          (host.contains(":") ? "[" + host + "]" : host) + ":" + text(all.get("port")).orElse("");
    } else if (name.equals("intervalAuto")) {
      text = Syntax.BOOLEAN.parser().apply(text) ? "auto" : duration("intervalMillis", all);
    } else if (name.endsWith("Millis")) {
      text = duration(name, all);
    }
    return List.of(new SettingChange(key, "", Optional.of(text).filter(any -> !any.isBlank())));
  }

  private static String duration(String name, Map<String, Object> all) {
    String text = text(all.get(name)).orElse("");
    if (!text.matches("\\d{1,12}")) {
      throw new IllegalArgumentException(
          name + ": " + MessageText.quoted(text) + " is not a number of milliseconds");
    }
    return Setting.text(Duration.ofMillis(Long.parseLong(text)));
  }

  private static Map<String, String> entries(String name, Object value) {
    Map<String, String> entries = new LinkedHashMap<>();
    for (String text : texts(value)) {
      if (text.indexOf('=') < 1) {
        throw new IllegalArgumentException(name + " needs values of the form name=value");
      }
      entries.put(text.split("=", 2)[0], text.split("=", 2)[1]);
    }
    return entries;
  }

  /** A value as it would be typed; empty for null. */
  static Optional<String> text(Object value) {
    return Optional.ofNullable(value).map(any -> String.join(",", texts(any)));
  }

  private static List<String> texts(Object value) {
    if (value instanceof Collection<?> all) {
      return all.stream().map(String::valueOf).toList();
    } else if (value.getClass().isArray()) {
      return IntStream.range(0, Array.getLength(value))
          .mapToObj(i -> String.valueOf(Array.get(value, i)))
          .toList();
    }
    return List.of(value.toString());
  }
}
