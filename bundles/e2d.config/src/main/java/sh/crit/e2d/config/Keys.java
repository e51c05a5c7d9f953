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
 * <p>A key is declared here. Its default, its variable, its properties in Config Admin, the effect
 * of a change and its row in {@code docs/reference/configuration.md} follow from the declaration.
 * {@code ManualTest} rewrites the rows if it is run with {@code -De2d.manual.write}. A key with
 * {@link Syntax#dependent} also needs a line in {@code DependentKeys}.
 *
 * <p>Some bundles also have fallbacks in their annotations. They apply only when a plugin writes to
 * Config Admin and leaves a property out, and they keep the values that were released.
 */
public final class Keys {
  private static final List<Key<?>> ALL = new ArrayList<>();

  public static final Key<String> NAME =
      key("name", "E2D_NAME", Syntax.WORD)
          .defaultInWords("an invented name")
          .inAlpha()
          .formerly("overrideName")
          .effect(Effect.RESTART)
          .property("name", Pid.CORE, Pid.COMPANION)
          .means(
              "This is the name of the etcd member. If it is not set, the node invents a"
                  + " name once and keeps it. A copy of a machine invents a name of its own. A companion has the name of its machine.");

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
              "This directory holds etcd's data and all other files of the node. The"
                  + " packages set it to `/var/lib/e2d`. For a companion the default is `/var/lib/e2d-companion`.");

  public static final Key<String> HOST =
      key("host", "E2D_HOST", Syntax.<String>dependent(TEXT))
          .defaultInWords("[detected](#addresses)")
          .inAlpha()
          .means(
              "Other nodes and clients reach this node at this address. Some changes, such as from IPv4 to IPv6, need a restart. `e2d status` then says so.");

  public static final Key<String> ZONE =
      key("zone", "E2D_ZONE", Syntax.WORD)
          .defaultInWords("the zone that discovery reports")
          .property("zone", Pid.CORE)
          .means(
              "This names what can fail together with this machine, such as its availability zone or its rack. Free seats go to as many zones as possible. A change moves no member.");

  public static final Key<Integer> CLUSTER_SIZE =
      key("cluster.size", "E2D_REQUIRED_CLUSTER_SIZE", Syntax.parsed(NUMBER, ClusterValues::size))
          .byDefault("1")
          .inAlpha("requiredClusterSize")
          .property("requiredClusterSize", Pid.CORE, Pid.VITALS)
          .means(
              "The cluster has this many members: 1, 3, 5 or 7. Set the same number on all"
                  + " nodes.");

  public static final Key<String> CLUSTER_TOKEN =
      key("cluster.token", "E2D_CLUSTER_TOKEN", Syntax.WORD)
          .byDefault("e2d")
          .inAlpha("clusterToken")
          .effect(Effect.RESTART)
          .hidden()
          .property("clusterToken", Pid.CORE)
          .means(
              "Only nodes with the same token form a cluster. Give each cluster its own token if their nodes can reach each other.");

  public static final Key<Duration> BOOTSTRAP_TIMEOUT =
      key("cluster.bootstrapTimeout", "E2D_BOOTSTRAP_TIMEOUT", Syntax.DURATION)
          .byDefault("30m")
          .inAlpha("bootstrapTimeout")
          .formerly("discovery.bootstrapTimeout")
          .property("bootstrapTimeoutMillis", Pid.CORE)
          .means(
              "If the node has no cluster after this time, its status asks for the operator's help. A learner that has not caught up within this time is removed.");

  public static final Key<Duration> HEALTH_CHECK_INTERVAL =
      key("cluster.healthCheckInterval", "E2D_HEALTH_CHECK_INTERVAL", Syntax.DURATION)
          .byDefault("1m")
          .inAlpha("healthCheckInterval")
          .property("healthCheckIntervalMillis", Pid.CORE)
          .means("The node checks the cluster at least this often.");

  public static final Key<Duration> HEALTH_CHECK_TIMEOUT =
      key("cluster.healthCheckTimeout", "E2D_HEALTH_CHECK_TIMEOUT", Syntax.DURATION)
          .byDefault("5m")
          .inAlpha("healthCheckTimeout")
          .property("healthCheckTimeoutMillis", Pid.CORE)
          .means(
              "A member that has been unreachable for this long is removed. If a majority"
                  + " has lost its data, the nodes also wait this long before they continue with"
                  + " the data that is left.");

  public static final Key<Recovery> RECOVERY =
      key("cluster.recovery", "E2D_RECOVERY", Syntax.parsed(TEXT, ClusterValues::recovery))
          .byDefault("automatic")
          .property("recovery", Pid.CORE)
          .means(
              "With `automatic`, the nodes recover by themselves after a majority has lost"
                  + " its data. With `manual`, they wait for [`e2d"
                  + " recover`](../repair/quorum-lost.md). If one node says `manual`, no node"
                  + " recovers by itself.");

  public static final Key<String> HEALING =
      key("cluster.healing", "E2D_HEALING", Syntax.parsed(TEXT, ClusterValues::healing))
          .byDefault("automatic")
          .property("healing", Pid.CORE)
          .means(
              "With `automatic`, the node acts on [sick members](../repair/sick-members.md). With `manual`,"
                  + " it only warns about them. Set it on all nodes.");

  public static final Key<Boolean> KEEP_VOLUMES =
      key("cluster.keepVolumes", "E2D_KEEP_VOLUMES", Syntax.BOOLEAN)
          .byDefault("false")
          .property("keepVolumes", Pid.CORE)
          .means(
              "Set this to `true` on all nodes if the data volume of a terminated machine is attached to its replacement. The cluster then waits for `cluster.healthCheckTimeout` before it removes the member or recovers from a lost majority.");

  public static final Key<Listener> LISTEN_CLIENT =
      key("listen.client", "E2D_CLIENT_ADDR", Syntax.<Listener>dependent(LITERAL))
          .byDefault("0.0.0.0:2379")
          .inAlpha("clientAddr")
          .effect(Effect.RESTART)
          .means("etcd listens here for its clients.");

  public static final Key<Listener> LISTEN_PEER =
      key("listen.peer", "E2D_PEER_ADDR", Syntax.<Listener>dependent(LITERAL))
          .byDefault("0.0.0.0:2380")
          .inAlpha("peerAddr")
          .effect(Effect.RESTART)
          .means("etcd listens here for the other members.");

  public static final Key<Listener> LISTEN_GOSSIP =
      key("listen.gossip", "E2D_GOSSIP_ADDR", Syntax.<Listener>dependent(LITERAL))
          .byDefault("0.0.0.0:7980")
          .inAlpha("gossipAddr")
          .effect(Effect.RESTART)
          .means("e2d listens here for the other nodes, over TCP.");

  public static final Key<WebAddresses> LISTEN_WEB =
      key("listen.web", "E2D_WEB_ADDR", Syntax.<WebAddresses>dependent(LITERAL))
          .defaultInWords("port 7979 on loopback only")
          .inAlpha("webAddr")
          .means(
              "The node serves [health and metrics](../operate/monitoring.md#health-and-metrics) here"
                  + " over HTTP. An address without a port gets port 7981. `off` also closes the"
                  + " port on loopback.");

  public static final Key<Optional<HostPort>> LISTEN_PAGE =
      key("listen.page", "E2D_PAGE_ADDR", Syntax.<Optional<HostPort>>dependent(LITERAL))
          .defaultInWords("closed")
          .property("secureAddress", Pid.WEB)
          .means(
              "The node serves the [status page](../operate/status-page.md#who-sees-it) here with TLS."
                  + " An address without a port gets port 7982.");

  public static final Key<Optional<Path>> CA_CERT =
      key("tls.caCert", "E2D_CA_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .inAlpha("caCert")
          .effect(Effect.IN_TURN)
          .property("caCert", Pid.ETCD, Pid.CERTIFICATES, Pid.DB, Pid.WEB)
          .means("This file holds the certificate of the certificate authority (CA).");

  public static final Key<Optional<Path>> CA_KEY =
      key("tls.caKey", "E2D_CA_KEY", Syntax.<Optional<Path>>dependent(TEXT))
          .inAlpha("caKey")
          .effect(Effect.RESTART)
          .property("caKey", Pid.CERTIFICATES, Pid.GOSSIP, Pid.SNAPSHOT, Pid.WEB)
          .means(
              "This file holds the private key of the CA. The keys that secure the gossip"
                  + " and encrypt backups are derived from it.");

  public static final Key<Optional<Path>> SERVER_CERT =
      key("tls.serverCert", "E2D_SERVER_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords("made by the node")
          .inAlpha("serverCert")
          .effect(Effect.IN_TURN)
          .property("serverCert", Pid.ETCD, Pid.CERTIFICATES)
          .property("cert", Pid.DB, Pid.WEB)
          .means("etcd shows this certificate to its clients.");

  public static final Key<Optional<Path>> SERVER_KEY =
      key("tls.serverKey", "E2D_SERVER_KEY", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords("made by the node")
          .inAlpha("serverKey")
          .effect(Effect.IN_TURN)
          .property("serverKey", Pid.ETCD, Pid.CERTIFICATES)
          .property("key", Pid.DB, Pid.WEB)
          .means("This file holds the private key of `tls.serverCert`.");

  public static final Key<Optional<Path>> PEER_CERT =
      key("tls.peerCert", "E2D_PEER_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords("made by the node")
          .inAlpha("peerCert")
          .effect(Effect.IN_TURN)
          .property("peerCert", Pid.ETCD, Pid.CERTIFICATES)
          .means("etcd shows this certificate to the other members.");

  public static final Key<Optional<Path>> PEER_KEY =
      key("tls.peerKey", "E2D_PEER_KEY", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords("made by the node")
          .inAlpha("peerKey")
          .effect(Effect.IN_TURN)
          .property("peerKey", Pid.ETCD, Pid.CERTIFICATES)
          .means("This file holds the private key of `tls.peerCert`.");

  public static final Key<Duration> CERT_LIFE =
      key("tls.certLife", "E2D_CERT_LIFE", Syntax.<Duration>dependent(LITERAL))
          .byDefault("2160h")
          .inAlpha("certLife")
          .effect(Effect.RESTART)
          .property("lifeMillis", Pid.CERTIFICATES)
          .means(
              "The certificates that the node makes are valid for this long. With `0`, the"
                  + " node makes none.");

  public static final Key<List<String>> SERVER_NAMES =
      key("tls.serverNames", "E2D_SERVER_NAMES", Syntax.<List<String>>dependent(LIST))
          .effect(Effect.RESTART)
          .property("serverNames", Pid.CERTIFICATES)
          .means(
              "The node adds these names or addresses, such as a load balancer's, to the"
                  + " server certificate that it makes.");

  public static final Key<Boolean> PLAIN_CLIENTS =
      key("tls.plainClients", "E2D_PLAIN_CLIENTS", Syntax.BOOLEAN)
          .byDefault("false")
          .effect(Effect.RESTART)
          .means(
              "With `true`, etcd also serves [clients without"
                  + " TLS](../operate/tls.md#clients-without-tls). Members and gossip keep it.");

  public static final Key<Map<String, String>> CLIENTS =
      key("tls.clients", "E2D_CLIENTS", Syntax.<Map<String, String>>dependent(PAIRS))
          .property("clients", Pid.CERTIFICATES)
          .means(
              "The node makes these [certificates for clients](../operate/clients.md#clients-on-a-node) and"
                  + " keeps them renewed. Each entry is a common name with the certificate's file.");

  public static final Key<Boolean> ALLOW_PLAINTEXT =
      key("tls.allowPlaintext", "E2D_ALLOW_PLAINTEXT", Syntax.BOOLEAN)
          .byDefault("false")
          .effect(Effect.RESTART)
          .property("plaintext", Pid.GOSSIP)
          .means(
              "With `true`, the node also accepts nodes and clients without certificates."
                  + " Use it while a cluster [changes to"
                  + " TLS](../operate/tls.md#change-a-running-cluster-to-tls).");

  public static final Key<Optional<Path>> ETCD_BINARY =
      key("etcd.binary", "E2D_ETCD_BINARY", Syntax.<Optional<Path>>dependent(TEXT))
          .defaultInWords(
              "[one that comes with e2d](../operate/etcd-upgrades.md#which-version-runs), or else the one on `PATH`")
          .inAlpha()
          .effect(Effect.IN_TURN)
          .property("binary", Pid.ETCD)
          .means(
              "The node runs this program as its etcd. Changing to another version is an"
                  + " [upgrade](../operate/etcd-upgrades.md).");

  public static final Key<Map<String, String>> ETCD_FLAGS =
      key("etcd.flags", "E2D_ETCD_FLAGS", Syntax.<Map<String, String>>dependent(OPTIONS))
          .effect(Effect.IN_TURN)
          .property("flags", Pid.ETCD)
          .means("etcd gets these additional flags, for example `{quota-backend-bytes: 8GB}`.");

  public static final Key<Boolean> ETCD_DEFRAGMENT =
      key("etcd.defragment", "E2D_ETCD_DEFRAGMENT", Syntax.BOOLEAN)
          .byDefault("true")
          .property("defragmenting", Pid.CORE)
          .means(
              "With `true`, the node [defragments](behaviour.md#space-in-the-database) its"
                  + " etcd by itself.");

  public static final Key<String> MAINTENANCE_WINDOW =
      key("etcd.maintenanceWindow", "E2D_ETCD_MAINTENANCE_WINDOW", Syntax.WINDOW)
          .property("maintenanceWindow", Pid.CORE, Pid.COMPANION)
          .means(
              "Automatic [defragmentation](../repair/database-full.md) waits for this window, such as `Sat,Sun 02:00-04:00 Europe/Berlin`. Days and zone are optional (daily, UTC). Without it, a companion never defragments automatically.");

  public static final Key<String> ETCD_USER =
      key("etcd.user", "E2D_ETCD_USER", Syntax.parsed(TEXT, String::toString))
          .property("user", Pid.ETCD, Pid.DB)
          .means(
              "The node logs in as this user if [etcd's"
                  + " authentication](../operate/users.md) is enabled.");

  public static final Key<String> ETCD_PASSWORD =
      key("etcd.password", "E2D_ETCD_PASSWORD", Syntax.parsed(SECRET, String::toString))
          .hidden()
          .property("password", Pid.ETCD, Pid.DB)
          .means("This is the password of `etcd.user`.");

  public static final Key<Optional<Path>> ROOT_PASSWORD_FILE =
      key(
              "etcd.rootPasswordFile",
              "E2D_ETCD_ROOT_PASSWORD_FILE",
              Syntax.<Optional<Path>>dependent(TEXT))
          .property("rootPasswordFile", Pid.ETCD, Pid.DB)
          .means(
              "This file holds the [password of etcd's user `root`](../operate/users.md#a-root-password)."
                  + " The node enables authentication with it, and logs in as `root`.");

  public static final Key<String> DISCOVERY_TYPE =
      key("discovery.type", "E2D_DISCOVERY_TYPE", Syntax.<String>dependent(TEXT))
          .byDefault("static")
          .inAlpha()
          .formerly("E2D_PEER_DISCOVERY")
          .property("discoveryType", Pid.CORE)
          .means("This selects how the node finds its peers.");

  public static final Key<List<HostPort>> INITIAL_PEERS =
      key("discovery.initialPeers", "E2D_INITIAL_PEERS", Syntax.<List<HostPort>>dependent(LIST))
          .inAlpha()
          .formerly("bootstrapAddrs", "E2D_BOOTSTRAP_ADDRS")
          .property("initialPeers", Pid.STATIC_DISCOVERY)
          .means(
              "These are the gossip addresses of the nodes. The list may include this" + " node.");

  public static final Key<Map<String, String>> DISCOVERY_MATCHES =
      key(
              "discovery.matches",
              "E2D_DISCOVERY_MATCHES",
              Syntax.<Map<String, String>>dependent(PAIRS))
          .inAlpha()
          .formerly("discovery.extraArgs")
          .property("discoveryMatches", Pid.CORE)
          .means(
              "These names and values tell the discovery what to look for, such as the"
                  + " tags of machines.");

  public static final Key<String> COMPANION_OF =
      key("companion.of", "E2D_COMPANION_OF", Syntax.<String>dependent(TEXT))
          .property("companionOf", Pid.SNAPSHOT)
          .means(
              "With `kubeadm`, `kubespray`, `k3s`, `rke2`, `systemd` or the path of etcd's static pod manifest, unit, environment file or configuration file, the node is a [companion](../start/companion.md) of the etcd on this machine. The next five keys then have their defaults from there.");

  public static final Key<List<String>> COMPANION_ENDPOINTS =
      key("companion.endpoints", "E2D_COMPANION_ENDPOINTS", Syntax.<List<String>>dependent(LIST))
          .property("endpoints", Pid.COMPANION)
          .means(
              "The node is a companion of the etcd with these client URLs, and reads the first that serves. Name members, and no load balancer.");

  public static final Key<Optional<Path>> COMPANION_CA_CERT =
      key("companion.caCert", "E2D_COMPANION_CA_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .means("This file holds the certificate of that etcd's certificate authority.");

  public static final Key<Optional<Path>> COMPANION_CERT =
      key("companion.cert", "E2D_COMPANION_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .property("cert", Pid.COMPANION)
          .means("The companion shows this client certificate to etcd.");

  public static final Key<Optional<Path>> COMPANION_KEY =
      key("companion.key", "E2D_COMPANION_KEY", Syntax.<Optional<Path>>dependent(TEXT))
          .means("This file holds the private key of `companion.cert`.");

  public static final Key<Optional<Path>> COMPANION_ETCD_DATA_DIR =
      key(
              "companion.etcdDataDir",
              "E2D_COMPANION_ETCD_DATA_DIR",
              Syntax.<Optional<Path>>dependent(LITERAL))
          .means(
              "The companion reads this data directory of a member, and never writes to it. Without it, or with `off`, it answers from its backups and changes.");

  public static final Key<Boolean> COMPANION_SAVE_FILES =
      key("companion.saveFiles", "E2D_COMPANION_SAVE_FILES", Syntax.BOOLEAN)
          .byDefault("false")
          .property("saveFiles", Pid.SNAPSHOT)
          .means(
              "With `true`, the [control plane's files](../repair/control-plane.md) are saved with the backups. This requires `snapshot.encryption`.");

  public static final Key<List<Path>> COMPANION_EXTRA_PATHS =
      key("companion.extraPaths", "E2D_COMPANION_EXTRA_PATHS", Syntax.<List<Path>>dependent(LIST))
          .property("extraPaths", Pid.SNAPSHOT)
          .means(
              "These files and directories are saved too. Paths are absolute, and a comma or space separates them only before a `/`.");

  public static final Key<Optional<String>> FOLLOW =
      key("follow", "E2D_FOLLOW", Syntax.<Optional<String>>dependent(TEXT))
          .inAlpha()
          .property("follow", Pid.CORE)
          .means(
              "If you set this to the `snapshot.file` of another cluster, nodes without"
                  + " data become a [standby](../operate/standby.md) of that cluster.");

  public static final Key<Optional<String>> SNAPSHOT_FILE =
      key("snapshot.file", "E2D_SNAPSHOT_FILE", Syntax.<Optional<String>>dependent(TEXT))
          .defaultInWords("no backups")
          .inAlpha()
          .formerly("snapshot.backupUrl", "E2D_SNAPSHOT_BACKUP_URL")
          .property("url", Pid.SNAPSHOT)
          .property("backupUrl", Pid.CORE)
          .means(
              "The newest backup is stored at this URL. A node that finds a backup there"
                  + " never starts an empty cluster by itself.");

  public static final Key<Optional<String>> RESTORE_FROM =
      key(
              "snapshot.restoreFrom",
              "E2D_SNAPSHOT_RESTORE_FROM",
              Syntax.<Optional<String>>dependent(TEXT))
          .inAlpha()
          .property("restoreFrom", Pid.SNAPSHOT)
          .means(
              "If you set this to the `snapshot.file` of another cluster, nodes without data start as a"
                  + " [copy](../operate/copy.md) of it, unless their own store has a backup. Nothing is written there.");

  public static final Key<BackupInterval> SNAPSHOT_INTERVAL =
      key("snapshot.interval", "E2D_SNAPSHOT_INTERVAL", Syntax.<BackupInterval>dependent(LITERAL))
          .byDefault("5m")
          .inAlpha()
          .property("intervalMillis", Pid.SNAPSHOT)
          .property("backupIntervalMillis", Pid.WEB)
          .means(
              "With `auto`, changes are stored all the time, and a full backup is made [when it pays](../operate/backups.md#when-a-full-backup-is-made)."
                  + " With a duration, a full backup is made this often. With `0`, backups are made only on"
                  + " request. If `deltaInterval` is 5 minutes or more, the default is twice `deltaInterval`.");

  public static final Key<Duration> SNAPSHOT_DELTA_INTERVAL =
      key(
              "snapshot.deltaInterval",
              "E2D_SNAPSHOT_DELTA_INTERVAL",
              Syntax.<Duration>dependent(LITERAL))
          .byDefault("0")
          .inAlpha()
          .property("deltaIntervalMillis", Pid.SNAPSHOT)
          .means(
              "The changes between two full backups are stored this often, for example"
                  + " every `2s`. With `0`, they are not stored. With `interval: auto`, the default is `10s`.");

  public static final Key<Duration> SNAPSHOT_DRILL_INTERVAL =
      key("snapshot.drillInterval", "E2D_SNAPSHOT_DRILL_INTERVAL", Syntax.DURATION_OR_OFF)
          .byDefault("0")
          .property("drillIntervalMillis", Pid.SNAPSHOT)
          .means("A restore test runs this often. With `0`, it runs only on request.");

  public static final Key<Compression> SNAPSHOT_COMPRESSION =
      key(
              "snapshot.compression",
              "E2D_SNAPSHOT_COMPRESSION",
              Syntax.<Compression>dependent(LITERAL))
          .byDefault("none")
          .inAlpha()
          .property("compression", Pid.SNAPSHOT)
          .means(
              "The choices are `none`, `gzip` and `zstd`. Encrypted backups are compressed only with"
                  + " `compressEncrypted`, which makes `zstd` the default.");

  public static final Key<Boolean> SNAPSHOT_ENCRYPTION =
      key("snapshot.encryption", "E2D_SNAPSHOT_ENCRYPTION", Syntax.BOOLEAN)
          .byDefault("false")
          .inAlpha()
          .property("encryption", Pid.SNAPSHOT)
          .means(
              "With `true`, backups are encrypted with a key that is derived from"
                  + " `tls.caKey`.");

  public static final Key<Boolean> COMPRESS_ENCRYPTED =
      key("snapshot.compressEncrypted", "E2D_SNAPSHOT_COMPRESS_ENCRYPTED", Syntax.BOOLEAN)
          .byDefault("false")
          .property("compressEncrypted", Pid.SNAPSHOT)
          .means(
              "With `true`, backups and changes are compressed before they are encrypted. Their sizes"
                  + " can then [reveal something about their content](../operate/backups.md#compression).");

  public static final Key<Format> SNAPSHOT_FORMAT =
      key("snapshot.format", "E2D_SNAPSHOT_FORMAT", Syntax.<Format>dependent(TEXT))
          .byDefault("sealed")
          .inAlpha()
          .property("format", Pid.SNAPSHOT)
          .means(
              "The choices are `sealed` and `e2d`. With `e2d`, backups are written so that the [Go program](#v1alpha1) can"
                  + " restore them. The compression must then be `none` or `gzip`.");

  public static final Key<Duration> KEEP_CHANGES =
      key("snapshot.keep.changes", "E2D_SNAPSHOT_KEEP_CHANGES", Syntax.<Duration>dependent(LITERAL))
          .byDefault("0")
          .property("keepChangesMillis", Pid.SNAPSHOT)
          .means(
              "Any second and any revision can be restored for this long. With `0`, changes are kept only as long"
                  + " as the backup that they follow. With `interval: auto`, the default is `7d`.");

  public static final Key<Duration> KEEP_ALL =
      key("snapshot.keep.all", "E2D_SNAPSHOT_KEEP_ALL", Syntax.DURATION_OR_OFF)
          .byDefault("1h")
          .property("keepAllMillis", Pid.SNAPSHOT)
          .means("Every backup is kept for this long.");

  public static final Key<Duration> KEEP_HOURLY =
      key("snapshot.keep.hourly", "E2D_SNAPSHOT_KEEP_HOURLY", Syntax.DURATION_OR_OFF)
          .byDefault("24h")
          .property("keepHourlyMillis", Pid.SNAPSHOT)
          .means("The last backup of each hour is kept for this long.");

  public static final Key<Duration> KEEP_DAILY =
      key("snapshot.keep.daily", "E2D_SNAPSHOT_KEEP_DAILY", Syntax.DURATION_OR_OFF)
          .byDefault("720h")
          .property("keepDailyMillis", Pid.SNAPSHOT)
          .means("The last backup of each day is kept for this long.");

  public static final Key<Integer> KEEP_AT_LEAST =
      key("snapshot.keep.atLeast", "E2D_SNAPSHOT_KEEP_AT_LEAST", Syntax.<Integer>dependent(NUMBER))
          .byDefault("3")
          .property("keepAtLeast", Pid.SNAPSHOT)
          .means("This many verified backups are kept, however old they are.");

  public static final Key<Optional<URI>> S3_ENDPOINT =
      key("snapshot.s3.endpoint", "E2D_SNAPSHOT_S3_ENDPOINT", Syntax.<Optional<URI>>dependent(TEXT))
          .defaultInWords("Amazon's")
          .inAlpha()
          .means("Set this to `https://HOST:PORT` to use another S3 server.");

  public static final Key<String> S3_REGION =
      key(
              "snapshot.s3.region",
              "E2D_SNAPSHOT_S3_REGION",
              Syntax.matching(
                  "[a-z0-9][a-z0-9-]{1,62}",
                  "is not a region; write its name as in a URL, for example eu-central-1"))
          .defaultInWords("the region of the environment or the machine")
          .inAlpha()
          .property("region", Pid.S3)
          .means("The bucket is in this region.");

  public static final Key<Boolean> S3_PATH_STYLE =
      key("snapshot.s3.pathStyle", "E2D_SNAPSHOT_S3_PATH_STYLE", Syntax.BOOLEAN)
          .byDefault("false")
          .inAlpha()
          .property("pathStyle", Pid.S3)
          .means(
              "Set this to `true` for MinIO and other servers that do not give each bucket"
                  + " a host name.");

  public static final Key<Optional<Path>> S3_CA_CERT =
      key("snapshot.s3.caCert", "E2D_SNAPSHOT_S3_CA_CERT", Syntax.<Optional<Path>>dependent(TEXT))
          .property("caCert", Pid.S3)
          .means("This file holds the private certificate authority of the S3 server.");

  public static final Key<String> S3_ENCRYPTION =
      key(
              "snapshot.s3.serverSideEncryption",
              "E2D_SNAPSHOT_S3_SERVER_SIDE_ENCRYPTION",
              Syntax.matching(
                  "AES256|aws:kms(:dsse)?",
                  "is not an encryption of S3; write AES256, aws:kms or aws:kms:dsse"))
          .defaultInWords("`aws:kms` with a key, else the bucket's")
          .property("serverSideEncryption", Pid.S3)
          .means("The server encrypts new objects with `AES256`, `aws:kms` or `aws:kms:dsse`.");

  public static final Key<String> S3_KMS_KEY_ID =
      key(
              "snapshot.s3.kmsKeyId",
              "E2D_SNAPSHOT_S3_KMS_KEY_ID",
              Syntax.matching(
                  "[\\w:/.-]{1,2048}", "is not a key of KMS; write its ARN, its ID or alias/NAME"))
          .property("kmsKeyId", Pid.S3)
          .means("The server encrypts new objects with this KMS key.");

  public static final Key<String> S3_ROLE_ARN =
      key(
              "snapshot.s3.roleArn",
              "E2D_SNAPSHOT_S3_ROLE_ARN",
              Syntax.matching(
                  "arn:aws[a-z-]*:iam::[0-9]{12}:role/[\\w+=,.@/-]{1,512}",
                  "is not the ARN of a role; write arn:aws:iam::ACCOUNT:role/NAME, 12 digits"))
          .inAlpha()
          .property("roleArn", Pid.S3)
          .means("The node assumes this role to reach its backups.");

  public static final Key<String> S3_ROLE_SESSION_NAME =
      key(
              "snapshot.s3.roleSessionName",
              "E2D_AWS_ROLE_SESSION_NAME",
              Syntax.matching(
                  "[\\w+=,.@-]{2,64}",
                  "is not a name for a session; use 2 to 64 letters, digits and _+=,.@-"))
          .defaultInWords("e2d")
          .inAlpha()
          .property("roleSessionName", Pid.S3)
          .means("The sessions of the role get this name.");

  public static final Key<Optional<String>> BUNDLE_URL =
      key("bundle.url", "E2D_BUNDLE_URL", Syntax.<Optional<String>>dependent(TEXT))
          .property("url", Pid.RECOVERY)
          .means(
              "Recovery bundles are written to this folder in a second"
                  + " [store](../operate/storage.md).");

  public static final Key<Optional<Path>> BUNDLE_PASSPHRASE_FILE =
      key(
              "bundle.passphraseFile",
              "E2D_BUNDLE_PASSPHRASE_FILE",
              Syntax.<Optional<Path>>dependent(TEXT))
          .property("passphraseFile", Pid.RECOVERY)
          .means(
              "This file holds the passphrase of the recovery bundles, as one line of at"
                  + " least 12 characters.");

  public static final Key<Duration> BUNDLE_INTERVAL =
      key("bundle.interval", "E2D_BUNDLE_INTERVAL", Syntax.DURATION_OR_OFF)
          .byDefault("24h")
          .property("intervalMillis", Pid.RECOVERY)
          .means(
              "A recovery bundle is written to `bundle.url` this often. With `0`, one is"
                  + " written only on request.");

  public static final Key<Integer> BUNDLE_KEEP =
      key("bundle.keep", "E2D_BUNDLE_KEEP", Syntax.count("bundles"))
          .byDefault("3")
          .property("keep", Pid.RECOVERY)
          .means("This many recovery bundles of the cluster are kept at `bundle.url`.");

  public static final Key<String> ALERTS_WEBHOOK =
      key("alerts.webhook", "E2D_ALERTS_WEBHOOK", Syntax.<String>dependent(LITERAL))
          .hidden()
          .property("alertWebhook", Pid.WEB)
          .means("Alerts are posted to this URL, which may contain `USER:PASSWORD@`.");

  public static final Key<AlertFormat> ALERTS_FORMAT =
      key("alerts.format", "E2D_ALERTS_FORMAT", Syntax.<AlertFormat>dependent(TEXT))
          .defaultInWords("chosen by the URL")
          .property("alertFormat", Pid.WEB)
          .means("The webhook gets alerts in this format: `json`, `slack` or `alertmanager`.");

  public static final Key<String> ALERTS_COMMAND =
      key("alerts.command", "E2D_ALERTS_COMMAND", Syntax.parsed(SECRET, String::strip))
          .hidden()
          .property("alertCommand", Pid.WEB)
          .means("`/bin/sh` runs this line for each alert.");

  public static final Key<Duration> ALERTS_AFTER =
      key("alerts.after", "E2D_ALERTS_AFTER", Syntax.DURATION_OR_OFF)
          .byDefault("1m")
          .property("alertAfterMillis", Pid.WEB)
          .means(
              "An alert is sent when a problem has lasted for this long, and again when it has been over for this long.");

  public static final Key<Boolean> ALERTS_MASS_DELETIONS =
      key("alerts.massDeletions", "E2D_ALERTS_MASS_DELETIONS", Syntax.BOOLEAN)
          .byDefault("false")
          .property("alertMassDeletions", Pid.WEB)
          .means(
              "With `true`, each [mass deletion](../operate/monitoring.md#mass-deletions) is an alert.");

  public static final Key<Boolean> PAGE_KEY_NAMES =
      key("page.keyNames", "E2D_PAGE_KEY_NAMES", Syntax.BOOLEAN)
          .byDefault("true")
          .property("keyNames", Pid.WEB)
          .means(
              "With `false`, nothing that the node serves over HTTP names a key, a prefix, a"
                  + " namespace or a resource. Commands and alerts still do.");

  public static final Key<Optional<Path>> PLUGINS_SIGNERS =
      key("plugins.signers", "E2D_PLUGINS_SIGNERS", Syntax.<Optional<Path>>dependent(TEXT))
          .inAlpha()
          .property("signers", Pid.PLUGINS)
          .means(
              "If this is set, the node accepts only [plugins that are"
                  + " signed](../operate/plugins.md#signatures) by the owner of a certificate in this file.");

  public static final Key<Map<String, String>> PLUGIN_SETTINGS =
      key(
              "plugins.settings",
              "E2D_PLUGINS_SETTINGS",
              Syntax.<Map<String, String>>dependent(ValueShape.SETTINGS))
          .hidden()
          .means(
              "These are the [settings that plugins declare](../operate/shell.md#settings), for example `{consul.token: SECRET}`.");

  private Keys() {}

  /** All keys, in the order of their declaration. */
  public static List<Key<?>> all() {
    return Collections.unmodifiableList(ALL);
  }

  private static <T> Key.Declaration<T> key(String name, String variable, Syntax<T> syntax) {
    return new Key.Declaration<>(name, variable, syntax, ALL::add);
  }
}
