package sh.crit.e2d.config.internal.model;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.Setting;

/** The settings that must be the same on all nodes of a cluster. */
public final class SharedSettings {
  /** The keys that nodes compare by asking each other for their values. */
  private static final List<Key<?>> COMPARED =
      List.of(
          Keys.HEALING,
          Keys.KEEP_VOLUMES,
          Keys.SNAPSHOT_FILE,
          Keys.SNAPSHOT_SECONDARY,
          Keys.SNAPSHOT_INTERVAL,
          Keys.SNAPSHOT_DELTA_INTERVAL,
          Keys.SNAPSHOT_ENCRYPTION);

  private SharedSettings() {}

  /**
   * Whether the key must be the same on all nodes. The cluster size and token must be too, but are
   * compared through gossip.
   */
  public static boolean isShared(Key<?> key) {
    return COMPARED.contains(key)
        || key.equals(Keys.CLUSTER_SIZE)
        || key.equals(Keys.CLUSTER_TOKEN);
  }

  /**
   * Returns the values that this node reports to other nodes, by key name. A backup store's URL is
   * reported only as a digest.
   */
  public static Map<String, String> of(Configuration configuration) {
    Map<String, String> shared = new TreeMap<>();
    Optional<String> store = configuration.get(Keys.SNAPSHOT_FILE);
    for (Key<?> key : COMPARED) {
      if (store.isPresent() || !key.fullName().startsWith("snapshot.")) {
        shared.put(key.fullName(), Setting.text(configuration.get(key)));
      }
    }
    shared.put(Keys.SNAPSHOT_FILE.fullName(), ofStore(store));
    shared.replace(
        Keys.SNAPSHOT_SECONDARY.fullName(), ofStore(configuration.get(Keys.SNAPSHOT_SECONDARY)));
    return shared;
  }

  /**
   * The path of a local backup directory is not compared, because each node may have its own
   * directory, or mount a shared one at another path.
   */
  private static String ofStore(Optional<String> store) {
    return store
        .map(url ->
            url.startsWith("file:") ? "directory" : Sha256.of(url.getBytes(StandardCharsets.UTF_8)))
        .orElse("none");
  }
}
