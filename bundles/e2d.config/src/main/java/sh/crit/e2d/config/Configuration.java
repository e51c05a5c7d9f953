package sh.crit.e2d.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import sh.crit.e2d.common.etcd.EtcdQuota;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.internal.values.EtcdFlags;
import sh.crit.e2d.config.internal.values.S3Scope;
import sh.crit.e2d.internal.cluster.Measurements.Timers;

/**
 * A node's configuration, with every default and address resolved and every path absolute. It is
 * safe to print, because {@code toString} omits the values of hidden keys.
 *
 * @param values the value of each of the {@link Keys}
 * @param undecided the keys that were never set, and for which a detected value may replace the
 *     default: the cluster size, and whether backups are encrypted
 */
public record Configuration(Map<Key<?>, Object> values, Set<Key<?>> undecided) {
  public Configuration {
    values = Map.copyOf(values);
    undecided = Set.copyOf(undecided);
  }

  /** Creates a configuration by calling the function for the value of every key. */
  public static Configuration of(Function<Key<?>, Object> valueOf, Set<Key<?>> undecided) {
    Map<Key<?>, Object> values = new HashMap<>();
    Keys.all().forEach(key -> values.put(key, valueOf.apply(key)));
    return new Configuration(values, undecided);
  }

  /** The value of a key, or its default. */
  @SuppressWarnings("unchecked") // The cast is safe, because each value was parsed with the syntax
  // of its key.
  public <T> T get(Key<T> key) {
    return (T) values.get(key);
  }

  public Path dataDir() {
    return get(Keys.DATA_DIR);
  }

  /** Whether the node is a companion, which looks after an etcd that e2d does not run itself. */
  public boolean isCompanion() {
    return !get(Keys.COMPANION_ENDPOINTS).isEmpty();
  }

  public String host() {
    return get(Keys.HOST);
  }

  public int requiredClusterSize() {
    return get(Keys.CLUSTER_SIZE);
  }

  /** Returns etcd's heartbeat interval and election timeout, as set by its flags. */
  public Timers timers() {
    return EtcdFlags.timers(get(Keys.ETCD_FLAGS));
  }

  /** The quota of etcd's database; {@link Long#MAX_VALUE} for none. */
  public long quotaBytes() {
    return EtcdQuota.of(get(Keys.ETCD_FLAGS).getOrDefault(EtcdQuota.FLAG, ""));
  }

  public Network network() {
    return new Network(get(Keys.LISTEN_CLIENT), get(Keys.LISTEN_PEER), get(Keys.LISTEN_GOSSIP));
  }

  public Certificates certificates() {
    return new Certificates(
        get(Keys.CA_CERT),
        get(Keys.CA_KEY),
        get(Keys.SERVER_CERT),
        get(Keys.SERVER_KEY),
        get(Keys.PEER_CERT),
        get(Keys.PEER_KEY),
        get(Keys.CERT_LIFE),
        get(Keys.SERVER_NAMES),
        get(Keys.ALLOW_PLAINTEXT));
  }

  /** Whether the keys below {@code snapshot.s3} are meant for DigitalOcean Spaces. */
  public boolean inSpaces() {
    return get(Keys.SNAPSHOT_FILE).filter(S3Scope::isSpace).isPresent()
        && get(Keys.SNAPSHOT_SECONDARY).filter(S3Scope::isPlainS3).isEmpty();
  }

  @Override
  public String toString() {
    return Keys.all().stream()
        .filter(key -> !key.hidden())
        .map(key -> key + "=" + get(key))
        .collect(Collectors.joining(", "));
  }

  /**
   * The three listening sockets.
   *
   * @param client where etcd serves clients
   * @param peer where etcd serves its peers
   * @param gossip where e2d exchanges gossip
   */
  public record Network(Listener client, Listener peer, Listener gossip) {}

  /**
   * The TLS settings. The paths are PEM files, and a server or peer certificate is always set
   * together with its private key.
   *
   * @param life how long certificates issued by the node are valid; zero if it issues none
   * @param serverNames the names that an issued server certificate has besides the node's own
   * @param plaintext whether nodes and clients without certificates are accepted, while a cluster
   *     migrates to TLS
   */
  public record Certificates(
      Optional<Path> caCert,
      Optional<Path> caKey,
      Optional<Path> serverCert,
      Optional<Path> serverKey,
      Optional<Path> peerCert,
      Optional<Path> peerKey,
      Duration life,
      List<String> serverNames,
      boolean plaintext) {
    /** Whether the node issues and renews its own certificates. */
    public boolean issued() {
      return caCert.isPresent()
          && caKey.isPresent()
          && !life.isZero()
          && (serverCert.isPresent() || peerCert.isPresent());
    }
  }
}
