package sh.crit.e2d.config;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;

/**
 * A node's configuration, with every default and address resolved. It may be printed, because it
 * contains paths of keys, and its secrets omit themselves.
 *
 * @param name the member name; empty if the node should choose and keep one
 * @param dataDir absolute and normalised
 * @param clusterToken the token that all nodes of a cluster share
 * @param requiredClusterSize 1, 3, 5 or 7
 * @param host the address at which other nodes reach this one
 * @param network the listening addresses
 * @param certificates files for TLS, each absolute
 * @param etcdBinary the etcd to execute, absolute; empty for the appliance's own or the one on PATH
 * @param etcdFlags additional flags of etcd with their values, names without leading hyphens
 * @param defragmenting whether the node defragments etcd's database by itself
 * @param etcdUser the node's user where etcd's authentication is enabled
 * @param recovery who decides that a cluster continues without its majority
 * @param timing intervals and timeouts
 * @param discovery how peers are found
 * @param snapshot how backups are made
 * @param bundle how recovery bundles are made
 * @param pluginSigners the PEM file with the certificates of permitted plugin signers, absolute;
 *     empty if plugins need no signature
 * @param webAddress the configured address for health, metrics and the status page
 * @param page the further addresses of the status page
 * @param alerts where alerts go
 */
public record Configuration(
    String name,
    Path dataDir,
    String clusterToken,
    int requiredClusterSize,
    String host,
    Network network,
    Certificates certificates,
    Optional<Path> etcdBinary,
    Map<String, String> etcdFlags,
    boolean defragmenting,
    User etcdUser,
    Recovery recovery,
    Timing timing,
    Discovery discovery,
    Snapshot snapshot,
    RecoveryBundle bundle,
    Optional<Path> pluginSigners,
    Optional<HostPort> webAddress,
    StatusPage page,
    Alerts alerts) {
  public Configuration {
    etcdFlags = Collections.unmodifiableMap(new LinkedHashMap<>(etcdFlags));
  }

  /**
   * Who decides that a cluster whose majority has lost its data continues with the remaining data.
   */
  public enum Recovery {
    /** The nodes decide, after {@code healthCheckTimeout}. */
    AUTOMATIC,
    /** The operator decides, with {@code e2d recover}. */
    MANUAL
  }

  /**
   * A user of etcd's authentication; both are empty if there is none.
   *
   * @param name with the role root
   */
  public record User(String name, String password) {
    /** Omits the password. */
    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * The three listening sockets.
   *
   * @param client where etcd serves clients
   * @param peer where etcd serves its peers
   * @param gossip where the appliance exchanges gossip
   */
  public record Network(Listener client, Listener peer, Listener gossip) {}

  /**
   * One socket.
   *
   * @param bindHost an address literal, {@code 0.0.0.0} for every interface; a name only if it does
   *     not resolve
   * @param advertised the address at which others reach it
   * @param tls whether it uses TLS
   */
  public record Listener(String bindHost, HostPort advertised, boolean tls) {
    /** A socket that advertises the port it binds. */
    public int port() {
      return advertised.port();
    }

    /** {@code http[s]://bindHost:port}. */
    public String listenUrl() {
      return scheme() + new HostPort(bindHost, port());
    }

    /** {@code http[s]://advertised}. */
    public String advertisedUrl() {
      return scheme() + advertised;
    }

    private String scheme() {
      return tls ? "https://" : "http://";
    }
  }

  /**
   * PEM files. A certificate always has its key.
   *
   * @param life how long certificates issued by the node are valid; zero if it issues none
   * @param serverNames what a server certificate that it issues has besides the node's own names
   * @param plaintext whether nodes and clients without certificates are accepted, while a cluster
   *     changes to TLS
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

  /**
   * Intervals and timeouts.
   *
   * @param bootstrapTimeout how long the founding of a cluster may take
   * @param healthCheckInterval how often members are checked
   * @param healthCheckTimeout how long a member may be unreachable before it is removed; not less
   *     than the interval
   */
  public record Timing(
      Duration bootstrapTimeout, Duration healthCheckInterval, Duration healthCheckTimeout) {}

  /**
   * How peers are found.
   *
   * @param type selects the provider
   * @param initialPeers gossip addresses
   * @param matches the provider's search criteria, in the given order
   */
  public record Discovery(String type, List<HostPort> initialPeers, Map<String, String> matches) {
    public Discovery {
      initialPeers = List.copyOf(initialPeers);
      matches = Collections.unmodifiableMap(new LinkedHashMap<>(matches));
    }
  }

  /**
   * How backups are made.
   *
   * @param interval between backups, zero for none by schedule
   * @param file URL of the backup; empty for no backups
   * @param compression how they are compressed
   * @param encryption whether they are encrypted, with a key derived from the CA's
   * @param format their file format
   * @param deltaInterval how soon changes are stored between backups, zero for never
   * @param drillInterval between restore tests, zero for none by schedule
   * @param keep the retention
   * @param s3 how S3 is reached
   * @param follow URL of the backup of the cluster whose standby this one is; empty for none
   */
  public record Snapshot(
      Duration interval,
      Optional<String> file,
      Compression compression,
      boolean encryption,
      Format format,
      Duration deltaInterval,
      Duration drillInterval,
      Keep keep,
      S3 s3,
      Optional<String> follow) {
    private static final Pattern SPACES =
        Pattern.compile("https://[^/]+\\.digitaloceanspaces\\.com(/|$)", Pattern.CASE_INSENSITIVE);

    /** Whether the backup's URL belongs to DigitalOcean Spaces. */
    public boolean inSpaces() {
      return file.filter(url -> SPACES.matcher(url).lookingAt()).isPresent();
    }
  }

  /**
   * The retention of backups. All times count back from now.
   *
   * @param all every backup is kept for this time
   * @param hourly the last backup of each hour is kept for this time
   * @param daily the last backup of each day is kept for this time
   * @param atLeast how many of the latest verified backups are kept, whatever their age; at least 1
   */
  public record Keep(Duration all, Duration hourly, Duration daily, int atLeast) {}

  /**
   * How recovery bundles are made.
   *
   * @param url the folder that they are stored in; empty for none
   * @param passphraseFile absolute; present if the URL is
   * @param interval zero for none by schedule
   * @param keep how many stay in the folder; at least 1
   */
  public record RecoveryBundle(
      Optional<String> url, Optional<Path> passphraseFile, Duration interval, int keep) {}

  /** The compression of backups. */
  public enum Compression {
    NONE,
    GZIP,
    ZSTD
  }

  /** The file format of backups. */
  public enum Format {
    /** The format of this version, encrypted or not. */
    SEALED,
    /** The format that the Go version can restore. */
    E2D
  }

  /**
   * How the S3 server of the backup's URL is reached. Credentials are not part of it; they come
   * from the environment or the machine.
   *
   * @param endpoint the server; empty for Amazon's or DigitalOcean's own
   * @param region of the bucket; empty for that of the environment or the machine
   * @param pathStyle whether the bucket is in the path instead of the host name
   * @param roleArn the role to assume; empty for none
   * @param roleSessionName the name of the role's sessions; empty for a generated one
   */
  public record S3(
      Optional<URI> endpoint,
      String region,
      boolean pathStyle,
      String roleArn,
      String roleSessionName) {}

  /**
   * The further addresses of the status page.
   *
   * @param loopback where it is served unless the web address includes loopback; empty for nowhere
   * @param secure where it is served with TLS; empty for nowhere
   */
  public record StatusPage(Optional<HostPort> loopback, Optional<HostPort> secure) {}

  /**
   * The receivers of alerts.
   *
   * @param webhook empty for none
   * @param format of what the webhook gets
   * @param command a line of the shell; empty for none
   * @param after how long a change has to last
   */
  public record Alerts(String webhook, AlertFormat format, String command, Duration after) {
    /** Omits the receivers, which may contain credentials. */
    @Override
    public String toString() {
      return format + " after " + after;
    }
  }

  /** What a webhook gets. */
  public enum AlertFormat {
    JSON,
    SLACK,
    ALERTMANAGER
  }

  /** The resulting configurations for Config Admin, by PID. Values are never null. */
  public Map<String, Map<String, Object>> toPids() {
    return ConfigAdminProperties.of(this);
  }
}
