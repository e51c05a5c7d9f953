package sh.crit.e2d.config.internal.model;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueTypes.BackupInterval;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.ValueTypes.WebAddresses;
import sh.crit.e2d.config.internal.schema.Pid;
import sh.crit.e2d.internal.cluster.Measurements.Timers;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.transport.tls.TlsClient;

/**
 * Converts the configuration to properties for Config Admin. Every property is always present, and
 * "" means not set. The defaults in the components' annotations exist only for other code that
 * writes to Config Admin, which may omit properties. A new property needs no such default.
 */
public final class ConfigAdminProperties {
  /** The PIDs that are published only if a configuration key is set, each with that key. */
  private static final Map<Pid, Key<? extends Optional<?>>> NEEDS =
      Map.of(
          Pid.CERTIFICATES,
          Keys.CA_CERT,
          Pid.SNAPSHOT,
          Keys.SNAPSHOT_FILE,
          Pid.RECOVERY,
          Keys.SNAPSHOT_FILE);

  /**
   * The PIDs that are not published on a companion, so that no component that manages etcd or
   * writes to it ever starts there.
   */
  private static final Set<Pid> OF_OWN_ETCD =
      Set.of(Pid.CORE, Pid.GOSSIP, Pid.STATIC_DISCOVERY, Pid.VITALS, Pid.DB, Pid.RECOVERY);

  private final Map<String, Map<String, Object>> all = new LinkedHashMap<>();

  private ConfigAdminProperties(Configuration from) {
    for (Pid pid : Pid.values()) {
      if (exists(pid, from)) {
        all.put(pid.id(), new LinkedHashMap<>());
      }
    }
    for (Key<?> key : Keys.all()) {
      key.properties().forEach((pid, name) -> put(pid, name, from.get(key)));
    }
    putEtcdUrls(from.get(Keys.LISTEN_CLIENT), from.get(Keys.LISTEN_PEER));
    putGossip(from.get(Keys.LISTEN_GOSSIP));
    putWeb(from.get(Keys.LISTEN_WEB));
    putPortRules(from);
    put(Pid.SNAPSHOT, "intervalAuto", from.get(Keys.SNAPSHOT_INTERVAL).auto());

    put(Pid.CORE, "sizeUndecided", from.undecided().contains(Keys.CLUSTER_SIZE));
    put(Pid.SNAPSHOT, "encryptionUndecided", from.undecided().contains(Keys.SNAPSHOT_ENCRYPTION));
    Timers timers = from.timers();
    put(Pid.VITALS, "quotaBytes", from.quotaBytes());
    put(Pid.VITALS, "heartbeatMillis", timers.heartbeatMillis());
    put(Pid.VITALS, "electionMillis", timers.electionMillis());
    put(Pid.ETCD, "certificatesIssued", from.certificates().issued());
    // The endpoint applies either to S3 or to DigitalOcean Spaces, because backups may also go to
    // the other service.
    put(Pid.S3, "endpoint", from.inSpaces() ? "" : from.get(Keys.S3_ENDPOINT));
    put(Pid.S3, "spacesEndpoint", from.inSpaces() ? from.get(Keys.S3_ENDPOINT) : "");
    // Nothing reads this property. It exists so that a change of the endpoint, which means another
    // backup store, restarts the backup components.
    put(Pid.SNAPSHOT, "storeEndpoint", from.get(Keys.S3_ENDPOINT));
    if (from.isCompanion()) {
      putCompanion(from);
    } else if (from.get(Keys.PEER_CERT).isPresent()
        && from.get(Keys.SERVER_CERT).filter(TlsClient::isForServersOnly).isPresent()) {
      put(Pid.DB, "cert", from.get(Keys.PEER_CERT));
      put(Pid.DB, "key", from.get(Keys.PEER_KEY));
    }
  }

  private static boolean exists(Pid pid, Configuration from) {
    if (from.isCompanion() ? OF_OWN_ETCD.contains(pid) : pid == Pid.COMPANION) {
      return false;
    }
    // A companion needs a certificate of its own only for the status page.
    if (from.isCompanion() && pid == Pid.CERTIFICATES) {
      return from.get(Keys.LISTEN_PAGE).isPresent();
    }
    return !NEEDS.containsKey(pid) || from.get(NEEDS.get(pid)).isPresent();
  }

  /**
   * Adds the properties of a companion. Other nodes lack the properties {@code companion} and
   * {@code database}.
   */
  private void putCompanion(Configuration from) {
    Optional<Path> database =
        from.get(Keys.COMPANION_ETCD_DATA_DIR).map(dir -> new NodeFiles(dir).database());
    put(Pid.COMPANION, "database", database);
    put(Pid.KEYSPACE, "database", database);
    put(Pid.SNAPSHOT, "database", database);
    put(Pid.SNAPSHOT, "companion", true);
    put(Pid.ETCD, "companion", true);
    if (!from.get(Keys.ETCD_DEFRAGMENT)) {
      put(Pid.COMPANION, "maintenanceWindow", "");
    }
    put(Pid.ETCD, "caCert", from.get(Keys.COMPANION_CA_CERT));
    put(Pid.ETCD, "serverCert", from.get(Keys.COMPANION_CERT));
    put(Pid.ETCD, "serverKey", from.get(Keys.COMPANION_KEY));
    // Clear the client URLs. A companion has no etcd of its own, and must not treat an etcd at
    // these addresses as its own.
    put(Pid.ETCD, "advertiseClientUrl", "");
    put(Pid.SNAPSHOT, "clientUrl", "");
    put(Pid.CERTIFICATES, "clientUrl", "");
  }

  /**
   * Returns the properties for a process that only reads the backup store. It is configured like a
   * companion without a cluster.
   */
  public static Map<String, Map<String, Object>> ofStore(Configuration from) {
    ConfigAdminProperties properties = new ConfigAdminProperties(from);
    properties.putCompanion(from);
    properties
        .all
        .keySet()
        .retainAll(
            Stream.of(Pid.SHELL, Pid.ETCD, Pid.SNAPSHOT, Pid.S3, Pid.PLUGINS)
                .map(Pid::id)
                .toList());
    return properties.all;
  }

  /**
   * Returns the properties by PID, in the order of publication. They include both the properties
   * that the keys declare and the ones that are computed from keys.
   */
  public static Map<String, Map<String, Object>> of(Configuration from) {
    return new ConfigAdminProperties(from).all;
  }

  private void putEtcdUrls(Listener client, Listener peer) {
    put(Pid.ETCD, "listenClientUrl", client.listenUrl());
    put(Pid.ETCD, "listenPeerUrl", peer.listenUrl());
    put(Pid.ETCD, "advertiseClientUrl", client.advertisedUrl());
    put(Pid.ETCD, "advertisePeerUrl", peer.advertisedUrl());
    put(Pid.CORE, "clientUrl", client.advertisedUrl());
    put(Pid.CORE, "peerUrl", peer.advertisedUrl());
    put(Pid.VITALS, "clientUrl", client.advertisedUrl());
    put(Pid.VITALS, "peerUrl", peer.advertisedUrl());
    put(Pid.SNAPSHOT, "clientUrl", client.advertisedUrl());
    put(Pid.CERTIFICATES, "clientUrl", client.advertisedUrl());
    put(Pid.DB, "endpoints", List.of(client.advertisedUrl()));
    put(Pid.WEB, "advertisedHost", client.advertised().host());
    put(
        Pid.CERTIFICATES,
        "hosts",
        Stream.of(client.advertised().host(), peer.advertised().host()).distinct().toList());
  }

  /** Passes on only the flags about certificates, so that the others restart neither component. */
  private void putPortRules(Configuration from) {
    Map<String, String> rules = new TreeMap<>(from.get(Keys.ETCD_FLAGS));
    rules.keySet().removeIf(flag -> !PortRules.isRule(flag));
    put(Pid.GOSSIP, "portRules", rules);
    put(Pid.WEB, "portRules", rules);
  }

  private void putGossip(Listener gossip) {
    put(Pid.GOSSIP, "bindHost", gossip.bindHost());
    put(Pid.GOSSIP, "bindPort", gossip.port());
    put(Pid.GOSSIP, "advertisedHost", gossip.advertised().host());
    put(Pid.GOSSIP, "advertisedPort", gossip.port());
    put(Pid.STATIC_DISCOVERY, "gossipPort", gossip.port());
    put(Pid.CORE, "gossipAddress", gossip.advertised());
  }

  private void putWeb(WebAddresses web) {
    put(Pid.WEB, "host", web.configured().map(HostPort::host));
    put(Pid.WEB, "port", web.configured().map(HostPort::port).orElse(0));
    put(Pid.WEB, "loopbackAddress", web.loopback());
  }

  private void put(Pid pid, String name, Object value) {
    if (all.containsKey(pid.id())) {
      all.get(pid.id()).put(name, property(value));
    }
  }

  /** Converts a value to a type that Config Admin can store. */
  public static Object property(Object value) {
    return switch (value) {
      case Optional<?> maybe -> maybe.map(ConfigAdminProperties::property).orElse("");
      case Duration duration -> duration.toMillis();
      case BackupInterval interval -> property(interval.period());
      case Enum<?> word -> word.name().toLowerCase(Locale.ROOT);
      case List<?> list -> list.stream().map(Object::toString).toArray(String[]::new);
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(each -> each.getKey() + "=" + each.getValue())
              .toArray(String[]::new);
      default -> value instanceof Number || value instanceof Boolean ? value : value.toString();
    };
  }
}
