package sh.crit.e2d.config.internal.schema;

import java.util.HashMap;
import java.util.Map;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;

/** A version of the configuration file's schema, with its keys and their names. */
public enum SchemaVersion {
  /** The schema version of e2d's Go implementation, and of a file without a version. */
  V1ALPHA1("e2d.crit.sh/v1alpha1"),
  V1BETA1("e2d.crit.sh/v1beta1");

  public static final SchemaVersion NEWEST = V1BETA1;

  /** Keys that the Go program once had and that have no replacement, with what to do instead. */
  private static final Map<String, String> REMOVED =
      Map.of(
          "snapshot.extraArgs",
              "set credentials in the environment, for example E2D_AWS_ACCESS_KEY",
          "metrics", "remove it",
          "logLevel", "set E2D_LOG_LEVEL in the environment",
          "compactionInterval", "remove it",
          "unsafeNoFsync", "remove it; etcd always syncs to disk");

  private final String apiVersion;

  SchemaVersion(String apiVersion) {
    this.apiVersion = apiVersion;
  }

  /** The value of {@code apiVersion}. */
  public String apiVersion() {
    return apiVersion;
  }

  /** The version with this {@code apiVersion}. */
  public static SchemaVersion of(String apiVersion) {
    return V1BETA1.apiVersion.equals(apiVersion) ? V1BETA1 : V1ALPHA1;
  }

  /**
   * Returns the name of a key in this version, with nested keys joined by dots. A key that this
   * version lacks can still be set in the environment, and gets its name from the newest version.
   */
  public String nameOf(Key<?> key) {
    return this == V1ALPHA1 ? key.alphaName().orElse(key.fullName()) : key.fullName();
  }

  /** The keys that a file of this version may contain, by name. */
  public Map<String, Key<?>> keys() {
    Map<String, Key<?>> keys = new HashMap<>();
    for (Key<?> key : Keys.all()) {
      if (this != V1ALPHA1 || key.alphaName().isPresent()) {
        keys.put(nameOf(key), key);
      }
    }
    return keys;
  }

  /**
   * Returns advice for each key name that this version does not have, such as the name to use
   * instead.
   */
  public Map<String, String> hints() {
    String later =
        "it belongs to "
            + NEWEST.apiVersion
            + "; set that as apiVersion, and convert the other keys with e2d config convert";
    Map<String, String> hints = new HashMap<>(REMOVED);
    for (Key<?> key : Keys.all()) {
      String name = key.fullName();
      key.olderNames().forEach(old -> hints.put(old, "write it as " + moved(old, nameOf(key))));
      if (this != V1ALPHA1) {
        key.alphaName()
            .filter(old -> !old.equals(name))
            .ifPresent(old -> hints.put(old, "write it as " + name));
      } else if (!nameOf(key).equals(name) || key.alphaName().isEmpty()) {
        hints.putIfAbsent(name, later);
        hints.putIfAbsent(name.replaceFirst("\\.[^.]*$", ""), later);
      }
    }
    return hints;
  }

  /**
   * Returns the new name of a key for a hint. If the key has only moved to another section, the
   * hint also mentions the previous section.
   */
  private static String moved(String from, String to) {
    int dot = from.lastIndexOf('.');
    boolean sameName = dot > 0 && ("." + to).endsWith(from.substring(dot));
    return sameName ? to + ", not below " + from.substring(0, dot) : to;
  }
}
