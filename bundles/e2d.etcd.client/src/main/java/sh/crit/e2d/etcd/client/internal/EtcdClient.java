package sh.crit.e2d.etcd.client.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.etcd.EtcdQuota;
import sh.crit.e2d.etcd.client.internal.changes.ChangesClient;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.RunningFlags;
import sh.crit.e2d.etcd.internal.tls.ClientTls;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.client.EtcdRecords;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.etcd.client.EtcdUsers;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.transport.EtcdUser;

/** Provides the clients for the various parts of etcd's API, which share one connection pool. */
public final class EtcdClient implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger(EtcdClient.class);
  private static final Duration PRELOAD_TIMEOUT = Duration.ofSeconds(3);

  private final ChannelPool channels;
  private final AnyMember any;
  private final ClusterClient cluster;
  private final Optional<RootUser> root;

  /** Does not connect yet. */
  public EtcdClient(EtcdConfig config) {
    this(
        config,
        Optional.of(text(config.rootPasswordFile()))
            .filter(file -> !file.isEmpty())
            .map(file -> new RootUser(Path.of(file), text(config.advertiseClientUrl()))));
  }

  private EtcdClient(EtcdConfig config, Optional<RootUser> root) {
    this(
        identity(config),
        root.map(RootUser::user)
            .orElseGet(() -> new EtcdUser(text(config.user()), config::password, true)),
        text(config.serverCert()).isEmpty() || config.companion()
            ? List.of()
            : List.of(otherScheme(text(config.advertiseClientUrl()))),
        OwnListener.of(text(config.advertiseClientUrl()), text(config.listenClientUrl())),
        quotaInForce(config),
        root,
        new PemFiles(
            EtcdSettings.peerCaCert(config), text(config.peerCert()), text(config.peerKey())));
  }

  /**
   * Does not connect yet.
   *
   * @param pem the TLS files for https URLs
   */
  public EtcdClient(PemFiles pem) {
    this(
        pem,
        new EtcdUser("", ""),
        List.of(),
        Optional.empty(),
        EtcdClient::quota,
        Optional.empty(),
        pem);
  }

  /**
   * @param otherwise the fallback endpoints for reads if none of a call's own endpoints is
   *     reachable
   * @param peer the TLS files for https peer URLs
   */
  EtcdClient(
      PemFiles pem,
      EtcdUser user,
      List<String> otherwise,
      Optional<OwnListener> listener,
      LongSupplier quota,
      Optional<RootUser> root,
      PemFiles peer) {
    this.root = root;
    this.channels = new ChannelPool(pem, user, listener);
    this.any = new AnyMember(channels, otherwise);
    this.cluster = new ClusterClient(channels, any, quota, root, new PeerProbe(peer));
  }

  /**
   * Returns the TLS files with which this node calls etcd: its server certificate, or its peer
   * certificate if only that one allows client authentication.
   */
  private static PemFiles identity(EtcdConfig config) {
    String ca = text(config.caCert());
    PemFiles server = new PemFiles(ca, text(config.serverCert()), text(config.serverKey()));
    return server.isForServersOnly() && !config.companion() && !text(config.peerCert()).isEmpty()
        ? new PemFiles(ca, text(config.peerCert()), text(config.peerKey()))
        : server;
  }

  private static LongSupplier quotaInForce(EtcdConfig config) {
    Supplier<List<String>> flags = flagsInForce(config);
    return () -> quota(flags.get().toArray(String[]::new));
  }

  /** Supplies the running etcd's flags, or else the configured ones, each as {@code name=value}. */
  static Supplier<List<String>> flagsInForce(EtcdConfig config) {
    NodeFiles node = new NodeFiles(Path.of(text(config.dataDir())));
    List<String> configured = Stream.ofNullable(config.flags()).flatMap(Stream::of).toList();
    return () ->
        RunningFlags.of(node)
            .map(flags -> flags.stream().map(flag -> flag.substring(2)).toList())
            .orElse(configured);
  }

  /**
   * Returns the storage quota that these etcd flags set; 0 for none. All members are expected to
   * have the same quota.
   */
  private static long quota(String... flags) {
    long bytes = EtcdQuota.among(flags);
    return bytes == Long.MAX_VALUE ? 0 : bytes;
  }

  /**
   * Returns the client for the cluster's content. It shares this client's connections and is closed
   * with it.
   */
  public EtcdContent content() {
    return new ContentClient(channels, any);
  }

  /** Returns the client for cluster membership. Shares connections like {@link #content}. */
  public EtcdCluster cluster() {
    return cluster;
  }

  /**
   * Returns the client that reads the key revisions in a member's database file. Shares connections
   * like {@link #content}.
   */
  public EtcdRecords records(Path database) {
    return new RecordsClient(channels, database);
  }

  /**
   * Returns the client for single keys, which takes its request limits from the given etcd flags.
   * Shares connections like {@link #content}.
   */
  public EtcdKeys keys(String... flags) {
    return new KeysClient(channels, any, flags);
  }

  /**
   * Returns the client for the lock on cluster changes. Shares connections like {@link #content}.
   */
  EtcdLock lock(Supplier<LockOwner> owner) {
    return new LockClient(channels, any, owner);
  }

  EtcdLock companionLock(Supplier<LockOwner> owner, InstantSource clock) {
    return new CompanionLock(lock(owner), new AnyMember(channels, List.of()), clock);
  }

  /**
   * Returns the client for etcd's users. Shares connections like {@link #content}.
   *
   * @param flags etcd's flags, each as {@code name=value}
   */
  EtcdUsers users(String... flags) {
    List<String> arguments =
        Stream.ofNullable(flags).flatMap(Stream::of).map(flag -> "--" + flag).toList();
    return new UsersClient(channels, new ClientTls(PemFiles.NONE, arguments));
  }

  /** Returns the client for member statistics. Shares connections like {@link #content}. */
  EtcdStatistics statistics() {
    return statistics(() -> MetricsListeners.CLIENT_PORT_ONLY);
  }

  /** Returns the statistics client for members that may serve their metrics on other ports. */
  EtcdStatistics statistics(Supplier<MetricsListeners> listeners) {
    return new StatisticsClient(channels, cluster::convert, listeners);
  }

  /**
   * Returns the client for standby clusters and their primaries. Shares connections like {@link
   * #content}.
   *
   * @param deadline the timeout of each call about a cluster's role or its fences (write blocks)
   */
  public EtcdStandby standby(Duration deadline) {
    return new StandbyClient(channels, any, deadline);
  }

  /**
   * Returns the client for changes of keys, which spools large revisions to the given directory.
   */
  EtcdChanges changes(Path spool) {
    return new ChangesClient(channels, spool);
  }

  /** Returns the client for changes of keys. Shares connections like {@link #content}. */
  public EtcdChanges changes() {
    return new ChangesClient(channels);
  }

  /**
   * Swaps http and https in this node's own URL, because its etcd may still use the old scheme
   * while the cluster migrates to TLS. The URLs of other members are never swapped, because a man
   * in the middle could answer.
   */
  private static String otherScheme(String own) {
    return own.startsWith("https:")
        ? own.replaceFirst("^https:", "http:")
        : own.replaceFirst("^http:", "https:");
  }

  private static String text(String value) {
    return value == null ? "" : value.strip();
  }

  /**
   * Loads gRPC and Netty while a joining node waits for its peers. To do so, it calls the node's
   * own etcd, although that is not running yet. The first call uses no TLS, because the
   * certificates are still being issued.
   */
  void preload(String ownUrl) {
    for (String url : List.of(ownUrl.replaceFirst("^https:", "http:"), ownUrl)) {
      try (MemberClient client = channels.open(url, Deadline.after(PRELOAD_TIMEOUT))) {
        // This call never sends credentials.
        client.reaction(PRELOAD_TIMEOUT);
      } catch (E2dException e) {
        LOGGER.debug("the client for {} was not preloaded", url, e);
      }
    }
  }

  /** Returns warnings about the file that contains the password of etcd's root user. */
  List<String> warnings() {
    return root.map(RootUser::warnings).orElse(List.of());
  }

  @Override
  public void close() {
    channels.close();
  }
}
