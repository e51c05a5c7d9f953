package sh.crit.e2d.config.internal.schema;

import static sh.crit.e2d.config.internal.schema.ValueShape.FLAG;
import static sh.crit.e2d.config.internal.schema.ValueShape.LIST;
import static sh.crit.e2d.config.internal.schema.ValueShape.LITERAL;
import static sh.crit.e2d.config.internal.schema.ValueShape.NUMBER;
import static sh.crit.e2d.config.internal.schema.ValueShape.OPTIONS;
import static sh.crit.e2d.config.internal.schema.ValueShape.PAIRS;
import static sh.crit.e2d.config.internal.schema.ValueShape.SECRET;
import static sh.crit.e2d.config.internal.schema.ValueShape.TEXT;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration keys, in the order of the newest schema version. Each key is declared only
 * here. The schema versions, the environment variables, the documents of {@code e2d config convert}
 * and the names in messages are derived from this.
 *
 * <p>The value of a key is a component of {@code Configuration}, which the classes in {@code
 * values} read and {@code ConfigAdminProperties} passes to the bundle that needs it.
 */
public enum Key {
  /** Name of the etcd member; without one the node makes one up and keeps it. */
  NAME("name", Key.SAME, TEXT, "", "E2D_NAME", "overrideName"),
  /** Directory for the data of etcd and of e2d. */
  DATA_DIR("dataDir", Key.SAME, TEXT, "/var/lib/etcd", "E2D_DATA_DIR"),
  /**
   * Address that is announced to other nodes and clients; by default the first that is not
   * loopback.
   */
  HOST("host", Key.SAME, TEXT, "", "E2D_HOST"),
  /** How many members the cluster has: 1, 3, 5 or 7. */
  CLUSTER_SIZE("cluster.size", "requiredClusterSize", NUMBER, "1", "E2D_REQUIRED_CLUSTER_SIZE"),
  /** Separates clusters whose nodes can reach each other. */
  CLUSTER_TOKEN("cluster.token", "clusterToken", TEXT, "e2d", "E2D_CLUSTER_TOKEN"),
  /** Time without a cluster until the status asks for the operator. */
  BOOTSTRAP_TIMEOUT(
      "cluster.bootstrapTimeout",
      "bootstrapTimeout",
      LITERAL,
      "30m",
      "E2D_BOOTSTRAP_TIMEOUT",
      "discovery.bootstrapTimeout"),
  /** Longest pause between two health checks of the cluster. */
  HEALTH_CHECK_INTERVAL(
      "cluster.healthCheckInterval",
      "healthCheckInterval",
      LITERAL,
      "1m",
      "E2D_HEALTH_CHECK_INTERVAL"),
  /** Time after which an unreachable member is removed. */
  HEALTH_CHECK_TIMEOUT(
      "cluster.healthCheckTimeout",
      "healthCheckTimeout",
      LITERAL,
      "5m",
      "E2D_HEALTH_CHECK_TIMEOUT"),
  /** Who restores a cluster after a quorum loss: the nodes, or with {@code manual} the operator. */
  RECOVERY("cluster.recovery", TEXT, "automatic", "E2D_RECOVERY"),
  /** Where etcd listens for clients. */
  LISTEN_CLIENT("listen.client", "clientAddr", LITERAL, "0.0.0.0:2379", "E2D_CLIENT_ADDR"),
  /** Where etcd listens for its peers. */
  LISTEN_PEER("listen.peer", "peerAddr", LITERAL, "0.0.0.0:2380", "E2D_PEER_ADDR"),
  /** Where e2d listens for the other nodes. */
  LISTEN_GOSSIP("listen.gossip", "gossipAddr", LITERAL, "0.0.0.0:7980", "E2D_GOSSIP_ADDR"),
  /** Where health, metrics and the status page are served over HTTP; by default on loopback. */
  LISTEN_WEB("listen.web", "webAddr", LITERAL, "", "E2D_WEB_ADDR"),
  /** Where the status page is served with TLS; by default nowhere. */
  LISTEN_PAGE("listen.page", LITERAL, "", "E2D_PAGE_ADDR"),
  /** PEM file with the certificate of the authority. */
  CA_CERT("tls.caCert", "caCert", TEXT, "", "E2D_CA_CERT"),
  /** PEM file with the key of the authority, which also secures gossip and encrypts backups. */
  CA_KEY("tls.caKey", "caKey", TEXT, "", "E2D_CA_KEY"),
  /** PEM file with etcd's certificate for clients. */
  SERVER_CERT("tls.serverCert", "serverCert", TEXT, "", "E2D_SERVER_CERT"),
  /** PEM file with the key of {@link #SERVER_CERT}. */
  SERVER_KEY("tls.serverKey", "serverKey", TEXT, "", "E2D_SERVER_KEY"),
  /** PEM file with etcd's certificate for its peers. */
  PEER_CERT("tls.peerCert", "peerCert", TEXT, "", "E2D_PEER_CERT"),
  /** PEM file with the key of {@link #PEER_CERT}. */
  PEER_KEY("tls.peerKey", "peerKey", TEXT, "", "E2D_PEER_KEY"),
  /** Validity of the certificates that the node issues; 0 to issue none. */
  CERT_LIFE("tls.certLife", "certLife", LITERAL, "2160h", "E2D_CERT_LIFE"),
  /** More names for the server certificate that the node issues, such as a load balancer's. */
  SERVER_NAMES("tls.serverNames", LIST, "", "E2D_SERVER_NAMES"),
  /** Whether nodes and clients without TLS are accepted too, while a cluster changes to TLS. */
  ALLOW_PLAINTEXT("tls.allowPlaintext", FLAG, "false", "E2D_ALLOW_PLAINTEXT"),
  /** The etcd to run; by default the one in the appliance, otherwise the one on PATH. */
  ETCD_BINARY("etcd.binary", Key.SAME, TEXT, "", "E2D_ETCD_BINARY"),
  /** Additional etcd flags, without leading hyphens. */
  ETCD_FLAGS("etcd.flags", OPTIONS, "", "E2D_ETCD_FLAGS"),
  /** Whether the node defragments etcd's database when that is worth it. */
  ETCD_DEFRAGMENT("etcd.defragment", FLAG, "true", "E2D_ETCD_DEFRAGMENT"),
  /** The user of this node where etcd's authentication is enabled. */
  ETCD_USER("etcd.user", TEXT, "", "E2D_ETCD_USER"),
  /** The password of {@link #ETCD_USER}. */
  ETCD_PASSWORD("etcd.password", SECRET, "", "E2D_ETCD_PASSWORD"),
  /** How peers are found. */
  DISCOVERY_TYPE(
      "discovery.type", Key.SAME, TEXT, "static", "E2D_DISCOVERY_TYPE", "E2D_PEER_DISCOVERY"),
  /** Gossip addresses of the nodes. */
  INITIAL_PEERS(
      "discovery.initialPeers",
      Key.SAME,
      LIST,
      "",
      "E2D_INITIAL_PEERS",
      "bootstrapAddrs",
      "E2D_BOOTSTRAP_ADDRS"),
  /** Search criteria of {@link #DISCOVERY_TYPE}. */
  DISCOVERY_MATCHES(
      "discovery.matches", Key.SAME, PAIRS, "", "E2D_DISCOVERY_MATCHES", "discovery.extraArgs"),
  /** For a standby: the {@link #SNAPSHOT_FILE} of its primary. */
  FOLLOW("follow", Key.SAME, TEXT, "", "E2D_FOLLOW"),
  /** URL of the newest backup; without one there are no backups. */
  SNAPSHOT_FILE(
      "snapshot.file",
      Key.SAME,
      TEXT,
      "",
      "E2D_SNAPSHOT_FILE",
      "snapshot.backupUrl",
      "E2D_SNAPSHOT_BACKUP_URL"),
  /** Between full backups; 0 for none by schedule. */
  SNAPSHOT_INTERVAL("snapshot.interval", Key.SAME, LITERAL, "5m", "E2D_SNAPSHOT_INTERVAL"),
  /** How soon changes between full backups are stored; 0 for never. */
  SNAPSHOT_DELTA_INTERVAL(
      "snapshot.deltaInterval", Key.SAME, LITERAL, "0", "E2D_SNAPSHOT_DELTA_INTERVAL"),
  /** Between restore tests; 0 for none by schedule. */
  SNAPSHOT_DRILL_INTERVAL("snapshot.drillInterval", LITERAL, "0", "E2D_SNAPSHOT_DRILL_INTERVAL"),
  /** {@code none}, {@code gzip} or {@code zstd}; {@code true} means gzip. */
  SNAPSHOT_COMPRESSION(
      "snapshot.compression", Key.SAME, LITERAL, "none", "E2D_SNAPSHOT_COMPRESSION"),
  /** Whether backups are encrypted, with a key derived from {@link #CA_KEY}. */
  SNAPSHOT_ENCRYPTION("snapshot.encryption", Key.SAME, FLAG, "false", "E2D_SNAPSHOT_ENCRYPTION"),
  /** {@code e2d} for backups that the Go program can restore. */
  SNAPSHOT_FORMAT("snapshot.format", Key.SAME, TEXT, "sealed", "E2D_SNAPSHOT_FORMAT"),
  /** Retention: how long every backup is kept. */
  KEEP_ALL("snapshot.keep.all", LITERAL, "1h", "E2D_SNAPSHOT_KEEP_ALL"),
  /** Retention: how long the last backup of each hour is kept. */
  KEEP_HOURLY("snapshot.keep.hourly", LITERAL, "24h", "E2D_SNAPSHOT_KEEP_HOURLY"),
  /** Retention: how long the last backup of each day is kept. */
  KEEP_DAILY("snapshot.keep.daily", LITERAL, "720h", "E2D_SNAPSHOT_KEEP_DAILY"),
  /** Retention: how many verified backups are kept, however old. */
  KEEP_AT_LEAST("snapshot.keep.atLeast", NUMBER, "3", "E2D_SNAPSHOT_KEEP_AT_LEAST"),
  /** URL of an S3 server other than the provider's own. */
  S3_ENDPOINT("snapshot.s3.endpoint", Key.SAME, TEXT, "", "E2D_SNAPSHOT_S3_ENDPOINT"),
  /** Region of the bucket; by default that of the environment or the machine. */
  S3_REGION("snapshot.s3.region", Key.SAME, TEXT, "", "E2D_SNAPSHOT_S3_REGION"),
  /** Whether the bucket is in the path of URLs instead of the host name. */
  S3_PATH_STYLE("snapshot.s3.pathStyle", Key.SAME, FLAG, "false", "E2D_SNAPSHOT_S3_PATH_STYLE"),
  /** Role to assume for backups. */
  S3_ROLE_ARN("snapshot.s3.roleArn", Key.SAME, TEXT, "", "E2D_SNAPSHOT_S3_ROLE_ARN"),
  /** Name of the sessions of {@link #S3_ROLE_ARN}. */
  S3_ROLE_SESSION_NAME(
      "snapshot.s3.roleSessionName", Key.SAME, TEXT, "", "E2D_AWS_ROLE_SESSION_NAME"),
  /** URL of the folder that recovery bundles are stored in. */
  BUNDLE_URL("bundle.url", TEXT, "", "E2D_BUNDLE_URL"),
  /** File with the passphrase of recovery bundles. */
  BUNDLE_PASSPHRASE_FILE("bundle.passphraseFile", TEXT, "", "E2D_BUNDLE_PASSPHRASE_FILE"),
  /** Between recovery bundles; 0 for none by schedule. */
  BUNDLE_INTERVAL("bundle.interval", LITERAL, "24h", "E2D_BUNDLE_INTERVAL"),
  /** How many recovery bundles are kept. */
  BUNDLE_KEEP("bundle.keep", NUMBER, "3", "E2D_BUNDLE_KEEP"),
  /** URL that alerts are posted to. */
  ALERTS_WEBHOOK("alerts.webhook", LITERAL, "", "E2D_ALERTS_WEBHOOK"),
  /** {@code json}, {@code slack} or {@code alertmanager}; by default the URL decides. */
  ALERTS_FORMAT("alerts.format", TEXT, "", "E2D_ALERTS_FORMAT"),
  /** Line of the shell that is run for each alert. */
  ALERTS_COMMAND("alerts.command", SECRET, "", "E2D_ALERTS_COMMAND"),
  /** How long a change has to last before it is sent. */
  ALERTS_AFTER("alerts.after", LITERAL, "1m", "E2D_ALERTS_AFTER"),
  /** PEM file with the certificates of permitted plugin signers. */
  PLUGINS_SIGNERS("plugins.signers", Key.SAME, TEXT, "", "E2D_PLUGINS_SIGNERS");

  /** A key with the same name in {@code v1alpha1}. */
  private static final String SAME = "=";

  private static final String VARIABLE = "E2D_";

  private final String fullName;
  private final Optional<String> alphaName;
  private final ValueShape shape;
  private final String fallback;

  @SuppressWarnings("ImmutableEnumChecker") // Never changed after construction.
  private final List<String> variables;

  @SuppressWarnings("ImmutableEnumChecker") // Never changed after construction.
  private final List<String> olderNames;

  /** A key that {@code v1alpha1} does not have, like every new key. */
  Key(String fullName, ValueShape shape, String fallback, String variable) {
    this(fullName, null, shape, fallback, variable);
  }

  /**
   * @param fullName its name in the newest version, nested keys joined by dots
   * @param alphaName its name in {@code v1alpha1}
   * @param fallback its default as written in a file; empty if there is none, or if it depends on
   *     the machine
   * @param older names of keys and variables that it had in the Go version
   */
  Key(
      String fullName,
      String alphaName,
      ValueShape shape,
      String fallback,
      String variable,
      String... older) {
    this.fullName = fullName;
    this.alphaName = Optional.ofNullable(SAME.equals(alphaName) ? fullName : alphaName);
    this.shape = shape;
    this.fallback = fallback;
    this.variables =
        Stream.concat(
                Stream.of(variable), Arrays.stream(older).filter(name -> name.startsWith(VARIABLE)))
            .toList();
    this.olderNames = Arrays.stream(older).filter(name -> !name.startsWith(VARIABLE)).toList();
  }

  /** Its name in the newest version, nested keys joined by dots. */
  public String fullName() {
    return fullName;
  }

  /** Its name in {@code v1alpha1}; empty if that version does not have it. */
  public Optional<String> alphaName() {
    return alphaName;
  }

  /** Names that no version uses any more. */
  public List<String> olderNames() {
    return olderNames;
  }

  /** All names that it has or had in a file. */
  public Stream<String> names() {
    return Stream.of(Stream.of(fullName), alphaName.stream(), olderNames.stream())
        .flatMap(each -> each);
  }

  public ValueShape shape() {
    return shape;
  }

  /**
   * Whether its value is never shown. The token is not a secret by design, but people expect a
   * token to be hidden. Receivers of alerts have their credentials in the URL or the command.
   */
  public boolean hidden() {
    return this == CLUSTER_TOKEN
        || this == ETCD_PASSWORD
        || this == ALERTS_WEBHOOK
        || this == ALERTS_COMMAND;
  }

  /** Its default as written in a file; empty if there is none, or if it depends on the machine. */
  public String fallback() {
    return fallback;
  }

  /** Its environment variables. The first one that is set counts. */
  public List<String> variables() {
    return variables;
  }
}
