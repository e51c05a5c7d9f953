package sh.crit.e2d.config.internal.model;

import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Configuration.Certificates;
import sh.crit.e2d.config.Configuration.Listener;

/**
 * Converts the configuration to properties for Config Admin. Every key is always present, because a
 * component would otherwise use its own default; "" means not set.
 */
public final class ConfigAdminProperties {
  private static final String CORE = "sh.crit.e2d.core";
  private static final String ETCD = "sh.crit.e2d.etcd";
  private static final String GOSSIP = "sh.crit.e2d.gossip";
  private static final String STATIC_DISCOVERY = "sh.crit.e2d.discovery.static";
  private static final String SHELL = "sh.crit.e2d.shell";
  private static final String SNAPSHOT = "sh.crit.e2d.snapshot";
  private static final String RECOVERY = "sh.crit.e2d.recovery";
  private static final String PLUGINS = "sh.crit.e2d.plugins";
  private static final String DB = "sh.crit.e2d.db";
  private static final String WEB = "sh.crit.e2d.web";
  private static final String CERTIFICATES = "sh.crit.e2d.certificates";
  private static final String S3 = "sh.crit.e2d.storage.s3";

  /** PIDs that exist only if they are configured. */
  public static final Set<String> OPTIONAL = Set.of(SNAPSHOT, RECOVERY, CERTIFICATES);

  private ConfigAdminProperties() {}

  /** The properties by PID, in the order of publication: those that core needs come last. */
  public static Map<String, Map<String, Object>> of(Configuration from) {
    Map<String, Map<String, Object>> all = new LinkedHashMap<>();
    if (from.certificates().caCert().isPresent()) {
      all.put(CERTIFICATES, certificates(from));
    }
    all.put(ETCD, etcd(from));
    all.put(GOSSIP, gossip(from));
    all.put(STATIC_DISCOVERY, staticDiscovery(from));
    all.put(SHELL, Map.of("dataDir", from.dataDir().toString()));
    all.put(S3, s3(from.snapshot()));
    all.put(DB, db(from));
    all.put(PLUGINS, Map.of("signers", text(from.pluginSigners())));
    from.snapshot().file().ifPresent(url -> all.put(SNAPSHOT, snapshot(from, url)));
    from.snapshot().file().ifPresent(url -> all.put(RECOVERY, recovery(from)));
    all.put(WEB, web(from));
    all.put(CORE, core(from));
    return all;
  }

  private static Map<String, Object> core(Configuration from) {
    Map<String, Object> core = new LinkedHashMap<>();
    core.put("name", from.name());
    core.put("dataDir", from.dataDir().toString());
    core.put("requiredClusterSize", from.requiredClusterSize());
    core.put("clusterToken", from.clusterToken());
    core.put("bootstrapTimeoutMillis", from.timing().bootstrapTimeout().toMillis());
    core.put("healthCheckIntervalMillis", from.timing().healthCheckInterval().toMillis());
    core.put("healthCheckTimeoutMillis", from.timing().healthCheckTimeout().toMillis());
    core.put("peerUrl", from.network().peer().advertisedUrl());
    core.put("clientUrl", from.network().client().advertisedUrl());
    core.put("gossipAddress", from.network().gossip().advertised().toString());
    core.put("discoveryType", from.discovery().type());
    core.put("discoveryMatches", pairs(from.discovery().matches()));
    core.put("recovery", word(from.recovery()));
    core.put("backupUrl", from.snapshot().file().orElse(""));
    core.put("follow", from.snapshot().follow().orElse(""));
    core.put("defragmenting", from.defragmenting());
    return core;
  }

  private static Map<String, Object> etcd(Configuration from) {
    Listener client = from.network().client();
    Listener peer = from.network().peer();
    Certificates certificates = from.certificates();
    Map<String, Object> etcd = new LinkedHashMap<>();
    etcd.put("dataDir", from.dataDir().toString());
    etcd.put("binary", text(from.etcdBinary()));
    etcd.put("flags", pairs(from.etcdFlags()));
    etcd.put("listenClientUrl", client.listenUrl());
    etcd.put("listenPeerUrl", peer.listenUrl());
    etcd.put("advertiseClientUrl", client.advertisedUrl());
    etcd.put("advertisePeerUrl", peer.advertisedUrl());
    etcd.put("caCert", text(certificates.caCert()));
    etcd.put("serverCert", text(certificates.serverCert()));
    etcd.put("serverKey", text(certificates.serverKey()));
    etcd.put("peerCert", text(certificates.peerCert()));
    etcd.put("peerKey", text(certificates.peerKey()));
    etcd.put("certificatesIssued", certificates.issued());
    etcd.put("user", from.etcdUser().name());
    etcd.put("password", from.etcdUser().password());
    return etcd;
  }

  private static Map<String, Object> certificates(Configuration from) {
    Certificates certificates = from.certificates();
    Map<String, Object> properties = new LinkedHashMap<>();
    properties.put("dataDir", from.dataDir().toString());
    properties.put("caCert", text(certificates.caCert()));
    properties.put("caKey", text(certificates.caKey()));
    properties.put("serverCert", text(certificates.serverCert()));
    properties.put("serverKey", text(certificates.serverKey()));
    properties.put("peerCert", text(certificates.peerCert()));
    properties.put("peerKey", text(certificates.peerKey()));
    properties.put(
        "hosts",
        Stream.of(from.network().client(), from.network().peer())
            .map(listener -> listener.advertised().host())
            .distinct()
            .toArray(String[]::new));
    properties.put("serverNames", certificates.serverNames().toArray(String[]::new));
    properties.put("lifeMillis", certificates.life().toMillis());
    return properties;
  }

  /** Uses the certificate that the node's own etcd shows to clients, because there is no other. */
  private static Map<String, Object> db(Configuration from) {
    Certificates certificates = from.certificates();
    Map<String, Object> properties = new LinkedHashMap<>();
    properties.put("endpoints", new String[] {from.network().client().advertisedUrl()});
    properties.put("caCert", text(certificates.caCert()));
    properties.put("cert", text(certificates.serverCert()));
    properties.put("key", text(certificates.serverKey()));
    properties.put("user", from.etcdUser().name());
    properties.put("password", from.etcdUser().password());
    return properties;
  }

  /** The page shows the certificate of the node's etcd, because there is no other. */
  private static Map<String, Object> web(Configuration from) {
    Certificates certificates = from.certificates();
    Map<String, Object> web = new LinkedHashMap<>();
    web.put("host", from.webAddress().map(HostPort::host).orElse(""));
    web.put("port", from.webAddress().map(HostPort::port).orElse(0));
    web.put("loopbackAddress", from.page().loopback().map(HostPort::toString).orElse(""));
    web.put("secureAddress", from.page().secure().map(HostPort::toString).orElse(""));
    web.put("advertisedHost", from.network().client().advertised().host());
    web.put("dataDir", from.dataDir().toString());
    web.put("caCert", text(certificates.caCert()));
    web.put("caKey", text(certificates.caKey()));
    web.put("cert", text(certificates.serverCert()));
    web.put("key", text(certificates.serverKey()));
    web.put("backupIntervalMillis", from.snapshot().interval().toMillis());
    web.put("alertWebhook", from.alerts().webhook());
    web.put("alertFormat", word(from.alerts().format()));
    web.put("alertCommand", from.alerts().command());
    web.put("alertAfterMillis", from.alerts().after().toMillis());
    return web;
  }

  private static Map<String, Object> gossip(Configuration from) {
    Listener gossip = from.network().gossip();
    Map<String, Object> properties = new LinkedHashMap<>();
    properties.put("bindHost", gossip.bindHost());
    properties.put("bindPort", gossip.port());
    properties.put("advertisedHost", gossip.advertised().host());
    properties.put("advertisedPort", gossip.advertised().port());
    properties.put("caKey", text(from.certificates().caKey()));
    properties.put("plaintext", from.certificates().plaintext());
    return properties;
  }

  private static Map<String, Object> staticDiscovery(Configuration from) {
    Map<String, Object> properties = new LinkedHashMap<>();
    properties.put(
        "initialPeers",
        from.discovery().initialPeers().stream().map(HostPort::toString).toArray(String[]::new));
    properties.put("gossipPort", from.network().gossip().port());
    return properties;
  }

  private static Map<String, Object> snapshot(Configuration from, String url) {
    Map<String, Object> properties = new LinkedHashMap<>();
    properties.put("url", url);
    properties.put("intervalMillis", from.snapshot().interval().toMillis());
    properties.put("compression", word(from.snapshot().compression()));
    properties.put("format", word(from.snapshot().format()));
    properties.put("deltaIntervalMillis", from.snapshot().deltaInterval().toMillis());
    properties.put("drillIntervalMillis", from.snapshot().drillInterval().toMillis());
    properties.put("keepAllMillis", from.snapshot().keep().all().toMillis());
    properties.put("keepHourlyMillis", from.snapshot().keep().hourly().toMillis());
    properties.put("keepDailyMillis", from.snapshot().keep().daily().toMillis());
    properties.put("keepAtLeast", from.snapshot().keep().atLeast());
    properties.put("encryption", from.snapshot().encryption());
    properties.put("caKey", text(from.certificates().caKey()));
    properties.put("dataDir", from.dataDir().toString());
    properties.put("clientUrl", from.network().client().advertisedUrl());
    return properties;
  }

  /**
   * The endpoint applies only to the service (S3 or Spaces) of {@code snapshot.file}, because a
   * copy of a backup may go to the other one.
   */
  private static Map<String, Object> s3(Configuration.Snapshot from) {
    String endpoint = from.s3().endpoint().map(URI::toString).orElse("");
    Map<String, Object> properties = new LinkedHashMap<>();
    properties.put("endpoint", from.inSpaces() ? "" : endpoint);
    properties.put("spacesEndpoint", from.inSpaces() ? endpoint : "");
    properties.put("region", from.s3().region());
    properties.put("pathStyle", from.s3().pathStyle());
    properties.put("roleArn", from.s3().roleArn());
    properties.put("roleSessionName", from.s3().roleSessionName());
    return properties;
  }

  private static Map<String, Object> recovery(Configuration from) {
    Map<String, Object> properties = new LinkedHashMap<>();
    properties.put("dataDir", from.dataDir().toString());
    properties.put("url", from.bundle().url().orElse(""));
    properties.put("passphraseFile", text(from.bundle().passphraseFile()));
    properties.put("intervalMillis", from.bundle().interval().toMillis());
    properties.put("keep", from.bundle().keep());
    return properties;
  }

  /** Each match as {@code name=value}. */
  static String[] pairs(Map<String, String> named) {
    return named.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .toArray(String[]::new);
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static String text(Optional<Path> path) {
    return path.map(Path::toString).orElse("");
  }
}
