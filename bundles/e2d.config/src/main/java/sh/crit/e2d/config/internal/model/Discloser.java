package sh.crit.e2d.config.internal.model;

import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.Setting;
import sh.crit.e2d.config.ValueTypes;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.node.EffectiveConfiguration.Disclosure;

/**
 * Decides which parts of a configuration may be shown to outsiders. A text value is withheld unless
 * this class lists it as safe.
 */
public final class Discloser {
  private static final List<Class<?>> OPEN_TYPES =
      List.of(
          Boolean.class,
          Number.class,
          Duration.class,
          Enum.class,
          Path.class,
          HostPort.class,
          ValueTypes.Listener.class,
          ValueTypes.WebAddresses.class,
          ValueTypes.BackupInterval.class);
  private static final Set<Key<?>> OPEN_TEXTS =
      Set.of(
          Keys.NAME,
          Keys.HOST,
          Keys.ZONE,
          Keys.HEALING,
          Keys.SERVER_NAMES,
          Keys.DISCOVERY_TYPE,
          Keys.INITIAL_PEERS,
          Keys.S3_REGION,
          Keys.S3_ENCRYPTION);

  /** Matches an etcd flag, as {@code name=value}, whose value is a boolean, amount or choice. */
  private static final Pattern OPEN_FLAG =
      Pattern.compile(
          "[^=]*=(true|false)|(auto-compaction-mode|log-level|metrics|tls-m..-version)=[\\w.]+"
              + "|[^=]*-(bytes|megabytes|count|interval|timeout|time|duration|retention|limit|ops"
              + "|streams|entries|snapshots|wals|learners|ttl|cost)=-?\\d[\\d.hmsun]*([KMGT]i?B)?");

  private static final Pattern URL = Pattern.compile("([\\w+.-]+://[\\w.:\\[\\]-]*)(/[^@]*)?");

  private final List<Disclosure.Shown> shown = new ArrayList<>();
  private final Map<String, String> withheld = new HashMap<>();

  private Discloser() {}

  /**
   * Divides the values in force into shown and withheld ones. They may differ from the loaded
   * values while a change waits for a restart.
   */
  public static Disclosure disclose(LoadResult.Loaded loaded, Configuration inForce) {
    Iterator<Setting> settings = Setting.of(loaded.with(inForce)).iterator();
    Discloser all = new Discloser();
    for (Key<?> key : Keys.all()) {
      Object value = inForce.get(key);
      all.add(
          key, value instanceof Optional<?> maybe ? maybe.orElse(null) : value, settings.next());
    }
    return new Disclosure(all.shown, all.withheld);
  }

  private void add(Key<?> key, Object value, Setting setting) {
    String name = key.fullName();
    if (value instanceof Map<?, ?> pairs) {
      pairs.forEach(
          (part, text) -> addPair(key, part.toString(), text.toString(), setting.origin()));
    } else if (setting.value().equals(key.fallback())
        || value == null
        || OPEN_TEXTS.contains(key)
        || OPEN_TYPES.stream().anyMatch(type -> type.isInstance(value))) {
      shown.add(new Disclosure.Shown(name, setting.value(), setting.origin()));
    } else {
      Matcher url = URL.matcher(value.toString());
      String host = !key.hidden() && url.matches() ? url.group(1) + "/" : "";
      shown.add(new Disclosure.Shown(name, host + KeyNames.HIDDEN, setting.origin()));
      withheld.put(name, value.toString());
    }
  }

  /**
   * Whether an etcd flag's value is a boolean, an amount or a choice, and so is neither a file name
   * nor a secret.
   */
  public static boolean isPlainFlag(String name, String value) {
    return OPEN_FLAG.matcher(name + "=" + value).matches();
  }

  private void addPair(Key<?> key, String part, String value, String origin) {
    String name = key.fullName() + "." + part;
    boolean open =
        key.equals(Keys.CLIENTS) || (key.equals(Keys.ETCD_FLAGS) && isPlainFlag(part, value));
    shown.add(new Disclosure.Shown(name, open ? value : KeyNames.HIDDEN, origin));
    if (!open) {
      withheld.put(name, value);
    }
  }
}
