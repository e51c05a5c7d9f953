package sh.crit.e2d.config.internal.osgi;

import java.io.IOException;
import java.util.Collection;
import java.util.Dictionary;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.schema.Pid;
import sh.crit.e2d.config.internal.schema.PluginSetting;

/**
 * Updates Config Admin where it differs from the configuration.
 *
 * <p>A PID may hold another thread's write that has not been reviewed yet. So a PID whose settings
 * are the same as at the last publication is not rewritten until {@link #changes} has read it. Of
 * two simultaneous writes to one PID, Config Admin itself keeps only the later.
 */
final class ConfigAdminWriter {
  /** The properties that Config Admin sets itself. */
  private static final Set<String> AUTOMATIC =
      Set.of(Constants.SERVICE_PID, "service.factoryPid", "service.bundleLocation");

  private final ConfigurationAdmin admin;

  /** The declared plugin settings that were last written, by PID. */
  private Map<String, Map<String, Object>> ofPlugins = Map.of();

  /** The properties last published for each PID. An entry is removed when others write the PID. */
  private final Map<String, Map<String, Object>> published = new HashMap<>();

  ConfigAdminWriter(ConfigurationAdmin admin) {
    this.admin = admin;
  }

  /**
   * Writes every PID whose properties differ.
   *
   * @param optional PIDs that are deleted if the configuration does not contain them
   * @return the PIDs that were written or deleted
   * @throws IOException if Config Admin cannot store them
   */
  Set<String> write(Map<String, Map<String, Object>> wanted, Collection<String> optional)
      throws IOException {
    Map<String, Map<String, Object>> due = new LinkedHashMap<>(wanted);
    due.keySet().removeIf(pid -> isPublished(pid, wanted));
    Set<String> written =
        update(due, optional.stream().filter(pid -> !isPublished(pid, wanted)).toList());
    optional.forEach(pid -> published.put(pid, Map.of()));
    published.putAll(wanted);
    return written;
  }

  private boolean isPublished(String pid, Map<String, Map<String, Object>> wanted) {
    return published.containsKey(pid)
        && same(FrameworkUtil.asDictionary(published.get(pid)), wanted.getOrDefault(pid, Map.of()));
  }

  private Set<String> update(Map<String, Map<String, Object>> wanted, Collection<String> optional)
      throws IOException {
    optional.forEach(published::remove);
    Set<String> written = new TreeSet<>();
    for (String pid : optional) {
      if (!wanted.containsKey(pid) && delete(pid)) {
        written.add(pid);
      }
    }
    for (Map.Entry<String, Map<String, Object>> pid : wanted.entrySet()) {
      // The location "?" allows any bundle to use the configuration.
      Configuration configuration = admin.getConfiguration(pid.getKey(), "?");
      if (!same(configuration.getProperties(), pid.getValue())) {
        configuration.update(FrameworkUtil.asDictionary(pid.getValue()));
        written.add(pid.getKey());
      }
    }
    return written;
  }

  /**
   * Writes the settings that plugins declare, and leaves the other properties of their PIDs alone.
   */
  Set<String> writePlugins(sh.crit.e2d.config.Configuration from, Supplier<PluginSettings> declared)
      throws IOException {
    Map<String, Map<String, Object>> wanted =
        from.get(Keys.PLUGIN_SETTINGS).isEmpty() ? Map.of() : declared.get().properties(from);
    Set<String> pids = new TreeSet<>(wanted.keySet());
    pids.addAll(ofPlugins.keySet());
    pids.removeIf(pid -> isPublished(pid, wanted));
    Map<String, Map<String, Object>> all = new TreeMap<>();
    for (String pid : pids) {
      Map<String, Object> properties = read(pid).orElseGet(TreeMap::new);
      Map<String, Object> own = wanted.getOrDefault(pid, Map.of());
      ofPlugins.getOrDefault(pid, Map.of()).keySet().stream()
          .filter(id -> !own.containsKey(id))
          .forEach(properties::remove);
      own.forEach((id, value) -> {
        // Keep a value whose text is the same, because a plugin that wrote it may rely on its Java
        // type.
        if (!PropertyChanges.text(properties.get(id)).equals(PropertyChanges.text(value))) {
          properties.put(id, value);
        }
      });
      if (!properties.isEmpty()) {
        all.put(pid, properties);
      }
    }
    Set<String> written = update(all, pids);
    pids.forEach(pid -> published.put(pid, wanted.getOrDefault(pid, Map.of())));
    ofPlugins = wanted;
    return written;
  }

  /**
   * Returns the changes that other code has made to a PID. The next write reverts any that are not
   * accepted.
   *
   * @throws IllegalArgumentException if no configuration key can express a change; the message says
   *     why
   */
  List<SettingChange> changes(
      String pid, sh.crit.e2d.config.Configuration inForce, Supplier<PluginSettings> declared)
      throws IOException {
    published.remove(pid);
    Optional<Pid> own = Pid.of(pid);
    if (own.isPresent()) {
      return PropertyChanges.of(own.get(), read(pid), inForce);
    }
    PluginSettings plugins = declared.get();
    Map<String, Object> expected = plugins.properties(inForce).getOrDefault(pid, Map.of());
    Map<String, Object> actual = read(pid).orElseGet(TreeMap::new);
    actual
        .keySet()
        .retainAll(
            plugins.all().stream()
                .filter(each -> each.pid().equals(pid))
                .map(PluginSetting::id)
                .toList());
    if (!actual.isEmpty()) {
      ofPlugins = new TreeMap<>(ofPlugins);
      ofPlugins.put(pid, actual);
    }
    return PropertyChanges.of(pid, actual, expected, plugins);
  }

  /**
   * Reads the properties of a PID. Uses listConfigurations, because getConfiguration would create a
   * missing configuration.
   */
  private Optional<Map<String, Object>> read(String pid) throws IOException {
    try {
      String filter =
          "(" + Constants.SERVICE_PID + "=" + pid.replaceAll("[\\\\*()]", "\\\\$0") + ")";
      Configuration[] found = admin.listConfigurations(filter);
      if (found == null) {
        return Optional.empty();
      }
      Map<String, Object> properties = new TreeMap<>(FrameworkUtil.asMap(found[0].getProperties()));
      properties.keySet().removeAll(AUTOMATIC);
      return Optional.of(properties);
    } catch (InvalidSyntaxException e) {
      throw new IOException(pid + " is not a PID", e);
    }
  }

  /**
   * Deletes a configuration, and returns whether it did. A configuration without properties is left
   * alone, because its creator may be about to fill it.
   */
  boolean delete(String pid) throws IOException {
    boolean there = read(pid).isPresent();
    if (there) {
      admin.getConfiguration(pid, "?").delete();
    }
    return there;
  }

  private static boolean same(Dictionary<String, Object> there, Map<String, Object> wanted) {
    if (there == null) {
      return false;
    }
    int own = 0;
    for (Enumeration<String> keys = there.keys(); keys.hasMoreElements(); ) {
      String key = keys.nextElement();
      if (!AUTOMATIC.contains(key)) {
        own++;
        if (!Objects.deepEquals(there.get(key), wanted.get(key))) {
          return false;
        }
      }
    }
    return own == wanted.size();
  }
}
