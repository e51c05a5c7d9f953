package sh.crit.e2d.config.internal.values;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Configuration.Certificates;
import sh.crit.e2d.config.Configuration.Discovery;
import sh.crit.e2d.config.Configuration.Listener;
import sh.crit.e2d.config.Configuration.Network;
import sh.crit.e2d.config.Configuration.Recovery;
import sh.crit.e2d.config.Configuration.Snapshot;
import sh.crit.e2d.config.Configuration.Timing;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.schema.Key;

/** Converts a draft to a configuration, with every default and address resolved. */
public final class Interpreter {
  /** The source of an address that was not written. */
  public static final String DETECTED = "default:";

  private static final int LONGEST_NAME = 128;

  private final Draft draft;
  private final Problems problems;
  private final ValueParser values;
  private final HostAddresses hosts;
  private final Map<String, String> environment;
  private final ProvidedTypes provided;
  private Optional<AdvertisedAddress> detected = Optional.empty();

  /**
   * @param environment the process's environment, which may contain credentials for providers
   */
  public Interpreter(
      Draft draft,
      Problems problems,
      HostAddresses hosts,
      Map<String, String> environment,
      ProvidedTypes provided) {
    this.draft = draft;
    this.problems = problems;
    this.values = new ValueParser(draft, problems);
    this.hosts = hosts;
    this.environment = environment;
    this.provided = provided;
  }

  /** The configuration. Only valid if no problems were reported. */
  public Configuration interpret() {
    int size = values.parsed(Key.CLUSTER_SIZE, Interpreter::clusterSize);
    Path dataDir = dataDir();
    Certificates certificates =
        new CertificateValues(draft, values, problems, dataDir).certificates();
    NetworkValues networkValues = new NetworkValues(draft, values, hosts, new NodeFiles(dataDir));
    detected = networkValues.detected();
    Network network = networkValues.network(certificates);
    Discovery discovery =
        new DiscoveryValues(draft, values, provided, environment)
            .discovery(networkValues.host(), network.gossip().port());
    Optional<HostPort> web = networkValues.web();
    Configuration configuration =
        new Configuration(
            values.word(Key.NAME, LONGEST_NAME),
            dataDir,
            values.word(Key.CLUSTER_TOKEN, LONGEST_NAME),
            size,
            networkValues.host(),
            network,
            certificates,
            values.path(Key.ETCD_BINARY),
            new EtcdFlags(draft, values, problems).flags(),
            values.flag(Key.ETCD_DEFRAGMENT),
            user(),
            values.parsed(Key.RECOVERY, Interpreter::recovery),
            timing(),
            discovery,
            snapshot(),
            new BundleValues(draft, values, problems).bundle(provided),
            values.file(Key.PLUGINS_SIGNERS),
            web,
            networkValues.page(network, web),
            new AlertValues(values).alerts());
    resolve(configuration);
    new Contradictions(draft, values, problems).check(configuration, networkValues::isApart);
    return configuration;
  }

  private Configuration.User user() {
    return new Configuration.User(
        values.parsed(Key.ETCD_USER, name -> name),
        values.parsed(Key.ETCD_PASSWORD, password -> password));
  }

  /** The value of each key in the configuration, including defaults. */
  public Map<Key, Object> values() {
    return values.all();
  }

  /** Where each value was given, and why this machine's address was chosen when none was. */
  public Map<Key, ValueOrigin> origins() {
    Map<Key, ValueOrigin> origins = new EnumMap<>(Key.class);
    detected.ifPresent(own -> origins.put(Key.HOST, new ValueOrigin(DETECTED, 0, own.reason())));
    origins.putAll(draft.origins());
    return origins;
  }

  /** Corrects the values of keys that also depend on other keys, for {@code config show}. */
  private void resolve(Configuration to) {
    values.resolve(Key.HOST, to.host());
    values.resolve(Key.LISTEN_CLIENT, bound(to.network().client()));
    values.resolve(Key.LISTEN_PEER, bound(to.network().peer()));
    values.resolve(Key.LISTEN_GOSSIP, bound(to.network().gossip()));
    values.resolve(
        Key.LISTEN_WEB,
        to.webAddress().or(to.page()::loopback).map(HostPort::toString).orElse("off"));
    values.resolve(Key.LISTEN_PAGE, to.page().secure());
    values.resolve(Key.SERVER_CERT, to.certificates().serverCert());
    values.resolve(Key.SERVER_KEY, to.certificates().serverKey());
    values.resolve(Key.PEER_CERT, to.certificates().peerCert());
    values.resolve(Key.PEER_KEY, to.certificates().peerKey());
    values.resolve(Key.SERVER_NAMES, to.certificates().serverNames());
    values.resolve(Key.ETCD_FLAGS, to.etcdFlags());
    values.resolve(Key.INITIAL_PEERS, to.discovery().initialPeers());
    values.resolve(Key.DISCOVERY_MATCHES, to.discovery().matches());
    values.resolve(Key.SNAPSHOT_FILE, to.snapshot().file());
    values.resolve(Key.FOLLOW, to.snapshot().follow());
    values.resolve(Key.SNAPSHOT_INTERVAL, to.snapshot().interval());
  }

  private static HostPort bound(Listener listener) {
    return new HostPort(listener.bindHost(), listener.port());
  }

  private static int clusterSize(String text) {
    if (!MessageText.isDigits(text)) {
      throw new IllegalArgumentException("is not a whole number; use 1, 3, 5 or 7");
    }
    return switch (text) {
      case "1", "3", "5", "7" -> Integer.parseInt(text);
      default ->
          throw new IllegalArgumentException("is not a size for a cluster; use 1, 3, 5 or 7");
    };
  }

  private static Recovery recovery(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "automatic" -> Recovery.AUTOMATIC;
      case "manual" -> Recovery.MANUAL;
      default ->
          throw new IllegalArgumentException("is not a recovery mode; write automatic or manual");
    };
  }

  private Path dataDir() {
    Path path = values.path(Key.DATA_DIR).orElseThrow();
    if (path.getNameCount() == 0) {
      draft
          .scalar(Key.DATA_DIR)
          .ifPresent(
              value ->
                  values.refuse(
                      Key.DATA_DIR, value, "is the root directory; write another directory"));
    }
    return path;
  }

  /** A default gives way to the other value when the user wrote only that one. */
  private Timing timing() {
    Duration interval = values.duration(Key.HEALTH_CHECK_INTERVAL, false);
    Duration timeout = values.duration(Key.HEALTH_CHECK_TIMEOUT, false);
    if (timeout.compareTo(interval) < 0) {
      if (!values.given(Key.HEALTH_CHECK_INTERVAL)) {
        interval = timeout;
        values.resolve(Key.HEALTH_CHECK_INTERVAL, interval);
      } else if (!values.given(Key.HEALTH_CHECK_TIMEOUT)) {
        timeout = interval;
        values.resolve(Key.HEALTH_CHECK_TIMEOUT, timeout);
      }
    }
    return new Timing(values.duration(Key.BOOTSTRAP_TIMEOUT, false), interval, timeout);
  }

  private Snapshot snapshot() {
    return new SnapshotValues(values).snapshot(url(Key.SNAPSHOT_FILE), url(Key.FOLLOW));
  }

  private Optional<String> url(Key key) {
    return new BackupUrl(key, draft, values, provided).url();
  }
}
