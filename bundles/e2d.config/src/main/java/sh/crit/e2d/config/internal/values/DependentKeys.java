package sh.crit.e2d.config.internal.values;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Reads the configuration keys whose value depends on other keys or on the machine. An instance is
 * used for a single load.
 */
final class DependentKeys {
  private final Map<Key<?>, BiFunction<ValueParser, Key<?>, ?>> readers = new HashMap<>();
  private final HostAddresses hosts;
  private NetworkValues network;

  DependentKeys(HostAddresses hosts) {
    this.hosts = hosts;
    put(Keys.DATA_DIR, PathValues::dataDir);
    put(Keys.HOST, (values, key) -> network(values).host());
    put(Keys.LISTEN_CLIENT, (values, key) -> network(values).client());
    put(Keys.LISTEN_PEER, (values, key) -> network(values).peer());
    put(Keys.LISTEN_GOSSIP, (values, key) -> network(values).gossip());
    put(Keys.LISTEN_WEB, (values, key) -> network(values).web(key));
    put(Keys.LISTEN_PAGE, (values, key) -> network(values).page(key));
    put(Keys.CA_CERT, PathValues::file);
    put(Keys.CA_KEY, PathValues::file);
    put(Keys.PEER_CA_CERT, PathValues::file);
    put(Keys.SERVER_CERT, CertificateValues::pairFile);
    put(Keys.SERVER_KEY, CertificateValues::pairFile);
    put(Keys.PEER_CERT, CertificateValues::pairFile);
    put(Keys.PEER_KEY, CertificateValues::pairFile);
    put(Keys.CERT_LIFE, CertificateValues::life);
    put(Keys.SERVER_NAMES, CertificateValues::serverNames);
    put(Keys.CLIENTS, CertificateValues::clients);
    put(Keys.ETCD_BINARY, PathValues::path);
    put(Keys.ETCD_FLAGS, EtcdFlags::read);
    put(Keys.ROOT_PASSWORD_FILE, PathValues::passwordFile);
    putServices();
    put(Keys.COMPANION_OF, CompanionValues::of);
    put(Keys.COMPANION_ENDPOINTS, CompanionValues::endpoints);
    put(Keys.COMPANION_CA_CERT, PathValues::path);
    put(Keys.COMPANION_CERT, PathValues::path);
    put(Keys.COMPANION_KEY, PathValues::path);
    put(Keys.COMPANION_ETCD_DATA_DIR, CompanionValues::etcdDirectory);
    put(Keys.COMPANION_ETCD_WAL_DIR, CompanionValues::etcdDirectory);
    put(Keys.COMPANION_EXTRA_PATHS, CompanionValues::extraPaths);
  }

  private void putServices() {
    put(Keys.DISCOVERY_TYPE, DiscoveryValues::readType);
    put(Keys.INITIAL_PEERS, DiscoveryValues::readPeers);
    put(Keys.DISCOVERY_MATCHES, DiscoveryValues::readMatches);
    put(Keys.FOLLOW, SnapshotValues::follow);
    put(Keys.RESTORE_FROM, SnapshotValues::restoreFrom);
    put(Keys.SNAPSHOT_FILE, (values, key) -> new BackupUrl(key, values).url());
    put(Keys.SNAPSHOT_SECONDARY, SnapshotValues::secondary);
    put(Keys.SNAPSHOT_INTERVAL, SnapshotValues::interval);
    put(Keys.SNAPSHOT_DELTA_INTERVAL, SnapshotValues::deltaInterval);
    put(Keys.SNAPSHOT_COMPRESSION, SnapshotValues::compression);
    put(Keys.SNAPSHOT_FORMAT, (values, key) -> values.parsed(key, SnapshotValues::format));
    put(Keys.SNAPSHOT_KEY_FILE, PathValues::keyFile);
    put(Keys.KEEP_CHANGES, SnapshotValues::keepChanges);
    put(Keys.KEEP_AT_LEAST, (values, key) -> values.parsed(key, SnapshotValues::atLeast));
    put(Keys.S3_ENDPOINT, SnapshotValues::endpoint);
    put(Keys.S3_CA_CERT, PathValues::expectedFile);
    put(Keys.BUNDLE_URL, (values, key) -> new BackupUrl(key, values).url());
    put(Keys.BUNDLE_PASSPHRASE_FILE, PathValues::expectedFile);
    put(Keys.ALERTS_WEBHOOK, AlertValues::webhook);
    put(Keys.ALERTS_FORMAT, AlertValues::format);
    put(Keys.PLUGINS_SIGNERS, PathValues::file);
    put(
        Keys.PLUGIN_SETTINGS,
        (values, key) -> values.draft().value(key).map(GivenValue::entries).orElse(Map.of()));
  }

  private <T> void put(Key<T> key, BiFunction<ValueParser, Key<?>, T> reader) {
    readers.put(key, reader);
  }

  Object read(ValueParser values, Key<?> key) {
    return Objects.requireNonNull(readers.get(key), key + " has no reader").apply(values, key);
  }

  /** The addresses of the node, which depend on each other and are determined together. */
  NetworkValues network(ValueParser values) {
    if (network == null) {
      network =
          new NetworkValues(
              values.draft(), values, hosts, new NodeFiles(values.get(Keys.DATA_DIR)));
    }
    return network;
  }
}
