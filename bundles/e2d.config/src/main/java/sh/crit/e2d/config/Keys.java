package sh.crit.e2d.config;

import static sh.crit.e2d.config.internal.schema.ValueShape.LIST;
import static sh.crit.e2d.config.internal.schema.ValueShape.LITERAL;
import static sh.crit.e2d.config.internal.schema.ValueShape.NUMBER;
import static sh.crit.e2d.config.internal.schema.ValueShape.OPTIONS;
import static sh.crit.e2d.config.internal.schema.ValueShape.PAIRS;
import static sh.crit.e2d.config.internal.schema.ValueShape.SECRET;
import static sh.crit.e2d.config.internal.schema.ValueShape.TEXT;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Key.Effect;
import sh.crit.e2d.config.ValueTypes.AlertFormat;
import sh.crit.e2d.config.ValueTypes.BackupInterval;
import sh.crit.e2d.config.ValueTypes.Compression;
import sh.crit.e2d.config.ValueTypes.Format;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.ValueTypes.Recovery;
import sh.crit.e2d.config.ValueTypes.WebAddresses;
import sh.crit.e2d.config.internal.schema.Pid;
import sh.crit.e2d.config.internal.schema.ValueShape;
import sh.crit.e2d.config.internal.values.ClusterValues;
import sh.crit.e2d.config.internal.values.Syntax;

/**
 * Declares the configuration keys, in the order in which commands print them.
 *
 * <p>A key's declaration determines its default, its environment variable, its properties in Config
 * Admin, when a change takes effect, and its row in {@code docs/reference/configuration.md}. {@code
 * ManualTest} rewrites the rows if it is run with {@code -De2d.manual.write}. A key with {@link
 * Syntax#dependent} also needs a line in {@code DependentKeys}.
 *
 * <p>Some OSGi bundles also declare defaults in their annotations. Those defaults apply only when a
 * plugin writes to Config Admin and omits a property, and they stay at the values that were
 * released.
 */
public final class Keys {
  private static final List<Key<?>> ALL = new ArrayList<>();

  public static final Key<String> NAME =
      key("name", "E2D_NAME", Syntax.WORD)
          .defaultInWords("generated")
          .inAlpha()
          .formerly("overrideName")
          .effect(Effect.RESTART)
          .property("name", Pid.CORE, Pid.COMPANION)
          .means(
              "Name of the etcd member. A generated name is kept, except on a cloned"
                  + " machine. A companion defaults to its host name.");

  public static final Key<Path> DATA_DIR =
      key("dataDir", "E2D_DATA_DIR", Syntax.<Path>dependent(TEXT))
          .byDefault("/var/lib/etcd")
          .inAlpha()
          .effect(Effect.RESTART)
          .property(
              "dataDir",
              Pid.CORE,
              Pid.ETCD,
              Pid.CERTIFICATES,
              Pid.SHELL,
              Pid.SNAPSHOT,
              Pid.RECOVERY,
              Pid.VITALS,
              Pid.KEYSPACE,
              Pid.COMPANION,
              Pid.WEB)
          .means(
              "Directory for etcd's data and the node's files. The packages set"
                  + " `/var/lib/e2d`. A companion defaults to `/var/lib/e2d-companion`.");

  public static final Key<String> HOST =
      key("host", "E2D_HOST", Syntax.<String>dependent(TEXT))
          .defaultInWords("[detected](#addresses)")
          .inAlpha()
          .means(
              "Address advertised to nodes and clients. `e2d status` reports if a change,"
                  + " such as from IPv4 to IPv6, needs a restart.");

  public static final Key<String> ZONE =
      key("zone", "E2D_ZONE", Syntax.WORD)
          .defaultInWords("from discovery")
          .property("zone", Pid.CORE)
          .means(
              "Failure domain, such as an availability zone or rack. New voters are spread"
                  + " across zones. Existing members are not moved.");

  public static final Key<Integer> CLUSTER_SIZE =
      key("cluster.size", "E2D_REQUIRED_CLUSTER_SIZE", Syntax.parsed(NUMBER, ClusterValues::size))
          .byDefault("1")
          .defaultInWords("[remembered](behaviour.md#what-a-node-remembers), or else `1`")
          .inAlpha("requiredClusterSize")
          .property("requiredClusterSize", Pid.CORE, Pid.VITALS)
          .means("Number of voting members: 1, 3, 5 or 7. Must match on all nodes.");

  public static final Key<String> CLUSTER_TOKEN =
      key("cluster.token", "E2D_CLUSTER_TOKEN", Syntax.WORD)
          .byDefault("e2d")
          .inAlpha("clusterToken")
          .effect(Effect.RESTART)
          .hidden()
          .property("clusterToken", Pid.CORE)
          .means(
              "Only nodes with the same token form a cluster. Use different tokens for"
                  + " clusters that can reach each other.");

  public static final Key<Duration> BOOTSTRAP_TIMEOUT =
      key("cluster.bootstrapTimeout", "E2D_BOOTSTRAP_TIMEOUT", Syntax.DURATION)
          .byDefault("30m")
          .inAlpha("bootstrapTimeout")
          .formerly("discovery.bootstrapTimeout")
          .property("bootstrapTimeoutMillis", Pid.CORE)
          .means(
              "Time before a node without a cluster asks for intervention, and before a"
                  + " learner that has not caught up is removed.");

  public static final Key<Duration> HEALTH_CHECK_INTERVAL =
      key("cluster.healthCheckInterval", "E2D_HEALTH_CHECK_INTERVAL", Syntax.DURATION)
          .byDefault("1m")
          .inAlpha("healthCheckInterval")
          .property("healthCheckIntervalMillis", Pid.CORE)
          .means("Maximum time between cluster health checks.");

  public static final Key<Duration> HEALTH_CHECK_TIMEOUT =
      key("cluster.healthCheckTimeout", "E2D_HEALTH_CHECK_TIMEOUT", Syntax.DURATION)
          .byDefault("5m")
          .inAlpha("healthCheckTimeout")
          .property("healthCheckTimeoutMillis", Pid.CORE)
          .means(
              "Time before an unreachable member is removed, and before automatic recovery"
                  + " from quorum loss.");

  public static final Key<Recovery> RECOVERY =
      key("cluster.recovery", "E2D_RECOVERY", Syntax.parsed(TEXT, ClusterValues::recovery))
          .byDefault("automatic")
          .property("recovery", Pid.CORE)
          .means(
              "Recovery after a majority loses its data: `automatic` or `manual`. If any"
                  + " node sets `manual`, all wait for [`e2d recover`](../repair/quorum-lost.md).");

  public static final Key<String> HEALING =
      key("cluster.healing", "E2D_HEALING", Syntax.parsed(TEXT, ClusterValues::healing))
          .byDefault("automatic")
          .property("healing", Pid.CORE)
          .means(
              "`automatic` repairs [unhealthy members](../repair/unhealthy-members.md), and"
                  + " `manual` only warns. Set it on all nodes.");

  public static final Key<Boolean> KEEP_VOLUMES =
      key("cluster.keepVolumes", "E2D_KEEP_VOLUMES", Syntax.BOOLEAN)
          .byDefault("false")
          .property("keepVolumes", Pid.CORE)
          .means(
              "Set to `true` on all nodes if replacement machines reattach the old data"
                  + " volumes. Member removal and quorum recovery then wait for"
                  + " `cluster.healthCheckTimeout`.");

  public static final Key<Listener> LISTEN_CLIENT =
      key("listen.client", "E2D_CLIENT_ADDR", Syntax.<Listener>dependent(LITERAL))
          .byDefault("0.0.0.0:2379")
          .inAlpha("clientAddr")
          .effect(Effect.RESTART)
          .means("Address for etcd client traffic.");

  public static final Key<Listener> LISTEN_PEER =
      key("listen.peer", "E2D_PEER_ADDR", Syntax.<Listener>dependent(LITERAL))
          .byDefault("0.0.0.0:2380")
          .inAlpha("peerAddr")
          .effect(Effect.RESTART)
          .means("Address for etcd peer traffic.");

  public static final Key<Listener> LISTEN_GOSSIP =
      key("listen.gossip", "E2D_GOSSIP_ADDR", Syntax.<Listener>dependent(LITERAL))
          .byDefault("0.0.0.0:7980")
          .inAlpha("gossipAddr")
          .effect(Effect.RESTART)
          .means("TCP address for gossip between nodes.");

  public static final Key<WebAddresses> LISTEN_WEB =
      key("listen.web", "E2D_WEB_ADDR", Syntax.<WebAddresses>dependent(LITERAL))
          .defaultInWords("port 7979 on loopback only")
          .inAlpha("webAddr")
          .means(
              "HTTP address for [health and"
                  + " metrics](../operate/monitoring.md#health-and-metrics). An omitted port means"
                  + " 7981. `off` also closes the loopback port.");

  public static final Key<Optional<HostPort>> LISTEN_PAGE =
      key("listen.page", "E2D_PAGE_ADDR", Syntax.<Optional<HostPort>>dependent(LITERAL))
          .defaultInWords("closed")
          .property("secureAddress", Pid.WEB)
          .means(
              "HTTPS address for the [status page](../operate/status-page.md#who-sees-it)."
                  + " An omitted port means 7982.");

  public static final Key<Optional<Path>> CA_CERT =
      key("tls.caCert", "E2D_CA_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .inAlpha("caCert")
          .effect(Effect.IN_TURN)
          .property("caCert", Pid.ETCD, Pid.CERTIFICATES, Pid.DB, Pid.WEB, Pid.GOSSIP)
          .means("CA certificate file.");

  public static final Key<Optional<Path>> CA_KEY =
      key("tls.caKey", "E2D_CA_KEY", Syntax.<Optional<Path>>dependent(TEXT))
          .inAlpha("caKey")
          .effect(Effect.RESTART)
          .property("caKey", Pid.CERTIFICATES, Pid.GOSSIP, Pid.SNAPSHOT, Pid.WEB)
          .means(
              "CA private key file. The gossip key is derived from it, and so is the backup key without `snapshot.keyFile`.");

  public static final Key<Optional<Path>> SERVER_CERT =
      key("tls.serverCert", "E2D_SERVER_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords("generated")
          .inAlpha("serverCert")
          .effect(Effect.IN_TURN)
          .property("serverCert", Pid.ETCD, Pid.CERTIFICATES, Pid.GOSSIP)
          .property("cert", Pid.DB, Pid.WEB)
          .means("Certificate file that etcd presents to clients.");

  public static final Key<Optional<Path>> SERVER_KEY =
      key("tls.serverKey", "E2D_SERVER_KEY", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords("generated")
          .inAlpha("serverKey")
          .effect(Effect.IN_TURN)
          .property("serverKey", Pid.ETCD, Pid.CERTIFICATES)
          .property("key", Pid.DB, Pid.WEB)
          .means("Private key file for `tls.serverCert`.");

  public static final Key<Optional<Path>> PEER_CERT =
      key("tls.peerCert", "E2D_PEER_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords("generated")
          .inAlpha("peerCert")
          .effect(Effect.IN_TURN)
          .property("peerCert", Pid.ETCD, Pid.CERTIFICATES, Pid.GOSSIP)
          .means(
              "Certificate file that etcd presents to peers. Without `tls.caKey`, it also secures gossip.");

  public static final Key<Optional<Path>> PEER_KEY =
      key("tls.peerKey", "E2D_PEER_KEY", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords("generated")
          .inAlpha("peerKey")
          .effect(Effect.IN_TURN)
          .property("peerKey", Pid.ETCD, Pid.CERTIFICATES, Pid.GOSSIP)
          .means("Private key file for `tls.peerCert`.");

  public static final Key<Optional<Path>> PEER_CA_CERT =
      key("tls.peerCaCert", "E2D_PEER_CA_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords("`tls.caCert`")
          .effect(Effect.IN_TURN)
          .property("peerCaCert", Pid.ETCD, Pid.GOSSIP)
          .means(
              "Certificate file of a [separate CA](../operate/company-ca.md#close-the-peer-port) for `tls.peerCert`.");

  public static final Key<Duration> CERT_LIFE =
      key("tls.certLife", "E2D_CERT_LIFE", Syntax.<Duration>dependent(LITERAL))
          .byDefault("2160h")
          .inAlpha("certLife")
          .effect(Effect.RESTART)
          .property("lifeMillis", Pid.CERTIFICATES)
          .means("Validity of the certificates that the node issues. `0` disables issuing.");

  public static final Key<List<String>> SERVER_NAMES =
      key("tls.serverNames", "E2D_SERVER_NAMES", Syntax.<List<String>>dependent(LIST))
          .effect(Effect.RESTART)
          .property("serverNames", Pid.CERTIFICATES)
          .means(
              "Extra names or addresses (SANs) for the generated server certificate, such"
                  + " as a load balancer's.");

  public static final Key<Boolean> PLAIN_CLIENTS =
      key("tls.plainClients", "E2D_PLAIN_CLIENTS", Syntax.BOOLEAN)
          .byDefault("false")
          .effect(Effect.RESTART)
          .means(
              "Also serves [clients without TLS](../operate/tls.md#clients-without-tls)."
                  + " Peer and gossip traffic stay encrypted.");

  public static final Key<Map<String, String>> CLIENTS =
      key("tls.clients", "E2D_CLIENTS", Syntax.<Map<String, String>>dependent(PAIRS))
          .property("clients", Pid.CERTIFICATES)
          .means(
              "[Client certificates](../operate/tls.md#clients-on-a-node) to issue and"
                  + " renew, as a map from common name to certificate file.");

  public static final Key<Boolean> ALLOW_PLAINTEXT =
      key("tls.allowPlaintext", "E2D_ALLOW_PLAINTEXT", Syntax.BOOLEAN)
          .byDefault("false")
          .effect(Effect.RESTART)
          .property("plaintext", Pid.GOSSIP)
          .means(
              "Also accepts nodes and clients without certificates, for a [migration to"
                  + " TLS](../operate/tls.md#migrate-a-running-cluster).");

  public static final Key<Optional<Path>> ETCD_BINARY =
      key("etcd.binary", "E2D_ETCD_BINARY", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords(
              "[bundled](../operate/etcd-upgrades.md#which-version-runs), or else from `PATH`")
          .inAlpha()
          .effect(Effect.IN_TURN)
          .property("binary", Pid.ETCD)
          .means(
              "Path of the etcd binary. A different version triggers an"
                  + " [upgrade](../operate/etcd-upgrades.md).");

  public static final Key<Map<String, String>> ETCD_FLAGS =
      key("etcd.flags", "E2D_ETCD_FLAGS", Syntax.<Map<String, String>>dependent(OPTIONS))
          .effect(Effect.IN_TURN)
          .property("flags", Pid.ETCD)
          .means("Extra etcd flags, such as `{quota-backend-bytes: 8GB}`.");

  public static final Key<Boolean> ETCD_DEFRAGMENT =
      key("etcd.defragment", "E2D_ETCD_DEFRAGMENT", Syntax.BOOLEAN)
          .byDefault("true")
          .property("defragmenting", Pid.CORE)
          .means("Enables automatic [defragmentation](behaviour.md#space-in-the-database).");

  public static final Key<String> MAINTENANCE_WINDOW =
      key("etcd.maintenanceWindow", "E2D_ETCD_MAINTENANCE_WINDOW", Syntax.WINDOW)
          .property("maintenanceWindow", Pid.CORE, Pid.COMPANION)
          .means(
              "Window for automatic [defragmentation](../repair/database-full.md), such as"
                  + " `Sat,Sun 02:00-04:00 Europe/Berlin`. Days and time zone default to daily and"
                  + " UTC. Without a window, a companion never defragments automatically.");

  public static final Key<String> ETCD_USER =
      key("etcd.user", "E2D_ETCD_USER", Syntax.parsed(TEXT, String::toString))
          .property("user", Pid.ETCD, Pid.DB)
          .means(
              "User that the node logs in as if [etcd authentication](../operate/users.md)"
                  + " is enabled.");

  public static final Key<String> ETCD_PASSWORD =
      key("etcd.password", "E2D_ETCD_PASSWORD", Syntax.parsed(SECRET, String::toString))
          .hidden()
          .property("password", Pid.ETCD, Pid.DB)
          .means("Password for `etcd.user`.");

  public static final Key<Optional<Path>> ROOT_PASSWORD_FILE =
      key(
              "etcd.rootPasswordFile",
              "E2D_ETCD_ROOT_PASSWORD_FILE",
              Syntax.<Optional<Path>>dependent(TEXT))
          .property("rootPasswordFile", Pid.ETCD, Pid.DB)
          .means(
              "File with etcd's [root password](../operate/users.md#a-root-password). The"
                  + " node enables authentication and logs in as `root`.");

  public static final Key<String> DISCOVERY_TYPE =
      key("discovery.type", "E2D_DISCOVERY_TYPE", Syntax.<String>dependent(TEXT))
          .byDefault("static")
          .inAlpha()
          .formerly("E2D_PEER_DISCOVERY")
          .property("discoveryType", Pid.CORE)
          .means("Peer discovery method.");

  public static final Key<List<HostPort>> INITIAL_PEERS =
      key("discovery.initialPeers", "E2D_INITIAL_PEERS", Syntax.<List<HostPort>>dependent(LIST))
          .inAlpha()
          .formerly("bootstrapAddrs", "E2D_BOOTSTRAP_ADDRS")
          .property("initialPeers", Pid.STATIC_DISCOVERY)
          .means("Gossip addresses of the nodes, optionally including this one.");

  public static final Key<Map<String, String>> DISCOVERY_MATCHES =
      key(
              "discovery.matches",
              "E2D_DISCOVERY_MATCHES",
              Syntax.<Map<String, String>>dependent(PAIRS))
          .inAlpha()
          .formerly("discovery.extraArgs")
          .property("discoveryMatches", Pid.CORE)
          .means("Parameters of the discovery method, such as instance tags.");

  public static final Key<String> COMPANION_OF =
      key("companion.of", "E2D_COMPANION_OF", Syntax.<String>dependent(TEXT))
          .property("companionOf", Pid.SNAPSHOT)
          .means(
              "`kubeadm`, `kubespray`, `k3s`, `rke2`, `systemd`, or the path of the local"
                  + " etcd's static pod manifest, unit, environment file or configuration file."
                  + " Supplies defaults for the next five keys.");

  public static final Key<List<String>> COMPANION_ENDPOINTS =
      key("companion.endpoints", "E2D_COMPANION_ENDPOINTS", Syntax.<List<String>>dependent(LIST))
          .property("endpoints", Pid.COMPANION)
          .means(
              "Client URLs of etcd members, not of a load balancer. The companion uses the"
                  + " first available one.");

  public static final Key<Optional<Path>> COMPANION_CA_CERT =
      key("companion.caCert", "E2D_COMPANION_CA_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .means("etcd's CA certificate file.");

  public static final Key<Optional<Path>> COMPANION_CERT =
      key("companion.cert", "E2D_COMPANION_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .property("cert", Pid.COMPANION)
          .means("Client certificate file for etcd.");

  public static final Key<Optional<Path>> COMPANION_KEY =
      key("companion.key", "E2D_COMPANION_KEY", Syntax.<Optional<Path>>dependent(TEXT))
          .means("Private key file for `companion.cert`.");

  public static final Key<Optional<Path>> COMPANION_ETCD_DATA_DIR =
      key(
              "companion.etcdDataDir",
              "E2D_COMPANION_ETCD_DATA_DIR",
              Syntax.<Optional<Path>>dependent(LITERAL))
          .means(
              "A member's data directory, accessed read-only. If it is unset or `off`, the"
                  + " companion reads keys from its backups.");

  public static final Key<Optional<Path>> COMPANION_ETCD_WAL_DIR =
      key(
              "companion.etcdWalDir",
              "E2D_COMPANION_ETCD_WAL_DIR",
              Syntax.<Optional<Path>>dependent(LITERAL))
          .means(
              "That member's WAL directory, which a restore must replace. The companion never opens"
                  + " it, but an export names it if it is not `member/wal` in the data directory.");

  public static final Key<Boolean> COMPANION_SAVE_FILES =
      key("companion.saveFiles", "E2D_COMPANION_SAVE_FILES", Syntax.BOOLEAN)
          .byDefault("false")
          .property("saveFiles", Pid.SNAPSHOT)
          .means(
              "Also backs up the [control plane files](../repair/control-plane.md)."
                  + " Requires `snapshot.encryption`.");

  public static final Key<List<Path>> COMPANION_EXTRA_PATHS =
      key("companion.extraPaths", "E2D_COMPANION_EXTRA_PATHS", Syntax.<List<Path>>dependent(LIST))
          .property("extraPaths", Pid.SNAPSHOT)
          .means(
              "Absolute paths of more files and directories to back up. A comma or space"
                  + " separates paths only before a `/`.");

  public static final Key<Optional<String>> FOLLOW =
      key("follow", "E2D_FOLLOW", Syntax.<Optional<String>>dependent(TEXT))
          .inAlpha()
          .property("follow", Pid.CORE)
          .means(
              "Another cluster's `snapshot.file`. Empty nodes become a"
                  + " [standby](../operate/standby.md) of that cluster.");

  public static final Key<Optional<String>> SNAPSHOT_FILE =
      key("snapshot.file", "E2D_SNAPSHOT_FILE", Syntax.<Optional<String>>dependent(LITERAL))
          .defaultInWords("[remembered](behaviour.md#what-a-node-remembers), or else no backups")
          .inAlpha()
          .formerly("snapshot.backupUrl", "E2D_SNAPSHOT_BACKUP_URL")
          .property("url", Pid.SNAPSHOT)
          .property("backupUrl", Pid.CORE)
          .means(
              "URL of the latest backup, or `off`. A node that finds a backup there never bootstraps"
                  + " an empty cluster automatically.");

  public static final Key<Optional<String>> SNAPSHOT_SECONDARY =
      key(
              "snapshot.secondary",
              "E2D_SNAPSHOT_SECONDARY",
              Syntax.<Optional<String>>dependent(LITERAL))
          .defaultInWords("[remembered](behaviour.md#what-a-node-remembers), or else none")
          .property("secondary", Pid.SNAPSHOT)
          .property("secondaryUrl", Pid.CORE)
          .means(
              "URL of the latest backup in a [second store](../operate/second-store.md), or `off`.");

  public static final Key<Optional<String>> RESTORE_FROM =
      key(
              "snapshot.restoreFrom",
              "E2D_SNAPSHOT_RESTORE_FROM",
              Syntax.<Optional<String>>dependent(TEXT))
          .inAlpha()
          .property("restoreFrom", Pid.SNAPSHOT)
          .means(
              "Another cluster's `snapshot.file`, accessed read-only. Empty nodes start as"
                  + " a [copy](../operate/copy.md) of that cluster, unless their own store has a"
                  + " backup.");

  public static final Key<BackupInterval> SNAPSHOT_INTERVAL =
      key("snapshot.interval", "E2D_SNAPSHOT_INTERVAL", Syntax.<BackupInterval>dependent(LITERAL))
          .byDefault("5m")
          .inAlpha()
          .property("intervalMillis", Pid.SNAPSHOT)
          .means(
              "Time between full backups, or `0` for manual only. `auto` takes them [as"
                  + " needed](../operate/backups.md#backup-schedule). Defaults to twice"
                  + " `deltaInterval` if that is `5m` or more.");

  public static final Key<Duration> SNAPSHOT_DELTA_INTERVAL =
      key(
              "snapshot.deltaInterval",
              "E2D_SNAPSHOT_DELTA_INTERVAL",
              Syntax.<Duration>dependent(LITERAL))
          .byDefault("10s")
          .inAlpha()
          .property("deltaIntervalMillis", Pid.SNAPSHOT)
          .means(
              "Time between incremental backups. `0` disables them. Defaults to half of"
                  + " `interval` if that is `10s` or less.");

  public static final Key<Duration> SNAPSHOT_TEST_RESTORE_INTERVAL =
      key("snapshot.drillInterval", "E2D_SNAPSHOT_DRILL_INTERVAL", Syntax.DURATION_OR_OFF)
          .byDefault("0")
          .property("drillIntervalMillis", Pid.SNAPSHOT)
          .means("Time between restore tests, or `0` for manual only.");

  public static final Key<Compression> SNAPSHOT_COMPRESSION =
      key(
              "snapshot.compression",
              "E2D_SNAPSHOT_COMPRESSION",
              Syntax.<Compression>dependent(LITERAL))
          .byDefault("none")
          .inAlpha()
          .property("compression", Pid.SNAPSHOT)
          .means(
              "`none`, `gzip` or `zstd`. Encrypted backups are compressed only with"
                  + " `compressEncrypted`, which makes `zstd` the default.");

  public static final Key<Boolean> SNAPSHOT_ENCRYPTION =
      key("snapshot.encryption", "E2D_SNAPSHOT_ENCRYPTION", Syntax.BOOLEAN)
          .byDefault("false")
          .defaultInWords("[remembered](behaviour.md#what-a-node-remembers), or else `false`")
          .inAlpha()
          .property("encryption", Pid.SNAPSHOT)
          .means(
              "Encrypts backups with `snapshot.keyFile`, or else with a key derived from `tls.caKey`.");

  public static final Key<Optional<Path>> SNAPSHOT_KEY_FILE =
      key("snapshot.keyFile", "E2D_SNAPSHOT_KEY_FILE", Syntax.<Optional<Path>>dependent(TEXT))
          .property("keyFile", Pid.SNAPSHOT)
          .means(
              "File with one [backup key](../operate/backups.md#the-backup-key) per line. The first encrypts, and all decrypt. It turns `snapshot.encryption` on.");

  public static final Key<Boolean> COMPRESS_ENCRYPTED =
      key("snapshot.compressEncrypted", "E2D_SNAPSHOT_COMPRESS_ENCRYPTED", Syntax.BOOLEAN)
          .byDefault("false")
          .property("compressEncrypted", Pid.SNAPSHOT)
          .means(
              "Compresses backups before encryption. Their sizes can then [leak"
                  + " information](../operate/backups.md#compression).");

  public static final Key<Format> SNAPSHOT_FORMAT =
      key("snapshot.format", "E2D_SNAPSHOT_FORMAT", Syntax.<Format>dependent(TEXT))
          .byDefault("sealed")
          .inAlpha()
          .property("format", Pid.SNAPSHOT)
          .means(
              "`sealed`, or `e2d` for backups that [criticalstack/e2d](#v1alpha1) can"
                  + " restore. `e2d` requires compression `none` or `gzip`, and encrypts only with `tls.caKey`.");

  public static final Key<Duration> KEEP_CHANGES =
      key("snapshot.keep.changes", "E2D_SNAPSHOT_KEEP_CHANGES", Syntax.<Duration>dependent(LITERAL))
          .byDefault("0")
          .property("keepChangesMillis", Pid.SNAPSHOT)
          .means(
              "Point-in-time recovery window. With `0`, incremental backups expire with"
                  + " their full backup. Defaults to `7d` with `interval: auto`.");

  public static final Key<Duration> KEEP_ALL =
      key("snapshot.keep.all", "E2D_SNAPSHOT_KEEP_ALL", Syntax.DURATION_OR_OFF)
          .byDefault("1h")
          .property("keepAllMillis", Pid.SNAPSHOT)
          .means("Retention for every full backup.");

  public static final Key<Duration> KEEP_HOURLY =
      key("snapshot.keep.hourly", "E2D_SNAPSHOT_KEEP_HOURLY", Syntax.DURATION_OR_OFF)
          .byDefault("24h")
          .property("keepHourlyMillis", Pid.SNAPSHOT)
          .means("Retention for each hour's last backup.");

  public static final Key<Duration> KEEP_DAILY =
      key("snapshot.keep.daily", "E2D_SNAPSHOT_KEEP_DAILY", Syntax.DURATION_OR_OFF)
          .byDefault("720h")
          .property("keepDailyMillis", Pid.SNAPSHOT)
          .means("Retention for each day's last backup.");

  public static final Key<Integer> KEEP_AT_LEAST =
      key("snapshot.keep.atLeast", "E2D_SNAPSHOT_KEEP_AT_LEAST", Syntax.<Integer>dependent(NUMBER))
          .byDefault("3")
          .property("keepAtLeast", Pid.SNAPSHOT)
          .means("Number of verified backups to keep regardless of age.");

  public static final Key<Optional<URI>> S3_ENDPOINT =
      key("snapshot.s3.endpoint", "E2D_SNAPSHOT_S3_ENDPOINT", Syntax.<Optional<URI>>dependent(TEXT))
          .defaultInWords("AWS")
          .inAlpha()
          .means("`https://HOST:PORT` of an S3-compatible server.");

  public static final Key<String> S3_REGION =
      key(
              "snapshot.s3.region",
              "E2D_SNAPSHOT_S3_REGION",
              Syntax.matching(
                  "[a-z0-9][a-z0-9-]{1,62}",
                  "is not a region; write its name as in a URL, for example eu-central-1"))
          .defaultInWords("from the environment or instance")
          .inAlpha()
          .property("region", Pid.S3)
          .means("Region of the bucket.");

  public static final Key<Boolean> S3_PATH_STYLE =
      key("snapshot.s3.pathStyle", "E2D_SNAPSHOT_S3_PATH_STYLE", Syntax.BOOLEAN)
          .byDefault("false")
          .inAlpha()
          .property("pathStyle", Pid.S3)
          .means("Enables path-style addressing, for servers such as MinIO.");

  public static final Key<Optional<Path>> S3_CA_CERT =
      key("snapshot.s3.caCert", "E2D_SNAPSHOT_S3_CA_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .property("caCert", Pid.S3)
          .means("Certificate file of the S3 server's private CA.");

  public static final Key<String> S3_ENCRYPTION =
      key(
              "snapshot.s3.serverSideEncryption",
              "E2D_SNAPSHOT_S3_SERVER_SIDE_ENCRYPTION",
              Syntax.matching(
                  "AES256|aws:kms(:dsse)?",
                  "is not an S3 encryption type; write AES256, aws:kms or aws:kms:dsse"))
          .defaultInWords("`aws:kms` with a key, else the bucket's")
          .property("serverSideEncryption", Pid.S3)
          .means(
              "Server-side encryption for new objects: `AES256`, `aws:kms` or"
                  + " `aws:kms:dsse`.");

  public static final Key<String> S3_KMS_KEY_ID =
      key(
              "snapshot.s3.kmsKeyId",
              "E2D_SNAPSHOT_S3_KMS_KEY_ID",
              Syntax.matching(
                  "[\\w:/.-]{1,2048}", "is not a KMS key; write its ARN, its ID or alias/NAME"))
          .property("kmsKeyId", Pid.S3)
          .means("KMS key for server-side encryption.");

  public static final Key<String> S3_ROLE_ARN =
      key(
              "snapshot.s3.roleArn",
              "E2D_SNAPSHOT_S3_ROLE_ARN",
              Syntax.matching(
                  "arn:aws[a-z-]*:iam::[0-9]{12}:role/[\\w+=,.@/-]{1,512}",
                  "is not the ARN of a role; write arn:aws:iam::ACCOUNT:role/NAME, 12 digits"))
          .inAlpha()
          .property("roleArn", Pid.S3)
          .means("IAM role to assume for backups.");

  public static final Key<String> S3_ROLE_SESSION_NAME =
      key(
              "snapshot.s3.roleSessionName",
              "E2D_AWS_ROLE_SESSION_NAME",
              Syntax.matching(
                  "[\\w+=,.@-]{2,64}",
                  "is not a valid session name; use 2 to 64 letters, digits and _+=,.@-"))
          .defaultInWords("e2d")
          .inAlpha()
          .property("roleSessionName", Pid.S3)
          .means("Session name for that role.");

  public static final Key<Optional<String>> BUNDLE_URL =
      key("bundle.url", "E2D_BUNDLE_URL", Syntax.<Optional<String>>dependent(TEXT))
          .property("url", Pid.RECOVERY)
          .means("Folder for recovery bundles in a second [store](../operate/storage.md).");

  public static final Key<Optional<Path>> BUNDLE_PASSPHRASE_FILE =
      key(
              "bundle.passphraseFile",
              "E2D_BUNDLE_PASSPHRASE_FILE",
              Syntax.<Optional<Path>>dependent(TEXT))
          .property("passphraseFile", Pid.RECOVERY)
          .means("File with the passphrase: one line of at least 12 characters.");

  public static final Key<Duration> BUNDLE_INTERVAL =
      key("bundle.interval", "E2D_BUNDLE_INTERVAL", Syntax.DURATION_OR_OFF)
          .byDefault("24h")
          .property("intervalMillis", Pid.RECOVERY)
          .means("Time between recovery bundles, or `0` for manual only.");

  public static final Key<Integer> BUNDLE_KEEP =
      key("bundle.keep", "E2D_BUNDLE_KEEP", Syntax.count("bundles"))
          .byDefault("3")
          .property("keep", Pid.RECOVERY)
          .means("Number of this cluster's recovery bundles to keep.");

  public static final Key<String> ALERTS_WEBHOOK =
      key("alerts.webhook", "E2D_ALERTS_WEBHOOK", Syntax.<String>dependent(LITERAL))
          .hidden()
          .property("alertWebhook", Pid.WEB)
          .means("Webhook URL, optionally with `USER:PASSWORD@`.");

  public static final Key<AlertFormat> ALERTS_FORMAT =
      key("alerts.format", "E2D_ALERTS_FORMAT", Syntax.<AlertFormat>dependent(TEXT))
          .defaultInWords("depends on the URL")
          .property("alertFormat", Pid.WEB)
          .means("Webhook payload: `json`, `slack` or `alertmanager`.");

  public static final Key<String> ALERTS_COMMAND =
      key("alerts.command", "E2D_ALERTS_COMMAND", Syntax.parsed(SECRET, String::strip))
          .hidden()
          .property("alertCommand", Pid.WEB)
          .means("Command that `/bin/sh` runs for each alert.");

  public static final Key<Duration> ALERTS_AFTER =
      key("alerts.after", "E2D_ALERTS_AFTER", Syntax.DURATION_OR_OFF)
          .byDefault("1m")
          .property("alertAfterMillis", Pid.WEB)
          .means(
              "How long a problem must last before its alert fires, and be absent before"
                  + " the alert resolves.");

  public static final Key<Boolean> ALERTS_MASS_DELETIONS =
      key("alerts.massDeletions", "E2D_ALERTS_MASS_DELETIONS", Syntax.BOOLEAN)
          .byDefault("false")
          .property("alertMassDeletions", Pid.WEB)
          .means(
              "Sends an alert for each [mass"
                  + " deletion](../operate/monitoring.md#mass-deletions).");

  public static final Key<Boolean> PAGE_KEY_NAMES =
      key("page.keyNames", "E2D_PAGE_KEY_NAMES", Syntax.BOOLEAN)
          .byDefault("true")
          .property("keyNames", Pid.WEB)
          .means(
              "`false` hides the names of keys, prefixes, namespaces and resources in all"
                  + " HTTP responses. Commands and alerts still show them.");

  public static final Key<Optional<Path>> PLUGINS_SIGNERS =
      key("plugins.signers", "E2D_PLUGINS_SIGNERS", Syntax.<Optional<Path>>dependent(TEXT))
          .inAlpha()
          .property("signers", Pid.PLUGINS)
          .means(
              "File of trusted certificates. If it is set, plugins must be"
                  + " [signed](../operate/plugins.md#signatures).");

  public static final Key<Map<String, String>> PLUGIN_SETTINGS =
      key(
              "plugins.settings",
              "E2D_PLUGINS_SETTINGS",
              Syntax.<Map<String, String>>dependent(ValueShape.SETTINGS))
          .hidden()
          .means(
              "[Plugin settings](../operate/shell.md#settings), such as `{consul.token:"
                  + " SECRET}`.");

  private Keys() {}

  /** All keys, in the order of their declaration. */
  public static List<Key<?>> all() {
    return Collections.unmodifiableList(ALL);
  }

  private static <T> Key.Declaration<T> key(String name, String variable, Syntax<T> syntax) {
    return new Key.Declaration<>(name, variable, syntax, ALL::add);
  }
}
