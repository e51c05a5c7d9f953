package sh.crit.e2d.config.internal.values;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Configuration.Certificates;
import sh.crit.e2d.config.Configuration.Compression;
import sh.crit.e2d.config.Configuration.Format;
import sh.crit.e2d.config.Configuration.Listener;
import sh.crit.e2d.config.Configuration.Network;
import sh.crit.e2d.config.Configuration.Snapshot;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.schema.Key;

/** Finds values that contradict each other. Skips keys that have a mistake of their own. */
final class Contradictions {
  private final Draft draft;
  private final ValueParser values;
  private final Problems problems;

  Contradictions(Draft draft, ValueParser values, Problems problems) {
    this.draft = draft;
    this.values = values;
    this.problems = problems;
  }

  /**
   * @param apart whether a peer is on another machine; may take a moment
   */
  void check(Configuration configuration, BooleanSupplier apart) {
    needs(Key.SERVER_CERT, Key.SERVER_KEY, "the key of this certificate");
    needs(Key.SERVER_KEY, Key.SERVER_CERT, "the certificate of this key");
    needs(Key.PEER_CERT, Key.PEER_KEY, "the key of this certificate");
    needs(Key.PEER_KEY, Key.PEER_CERT, "the certificate of this key");
    needs(Key.CA_KEY, Key.CA_CERT, "the certificate of this key");
    needs(Key.SERVER_CERT, Key.CA_CERT, "the CA that signed this certificate");
    needs(Key.PEER_CERT, Key.CA_CERT, "the CA that signed this certificate");
    needs(Key.ETCD_USER, Key.ETCD_PASSWORD, "the password of this user");
    needs(Key.ETCD_PASSWORD, Key.ETCD_USER, "the user of this password");
    needs(Key.BUNDLE_URL, Key.BUNDLE_PASSPHRASE_FILE, "a file with the passphrase of the bundles");
    plaintext(configuration);
    page(configuration);
    halfSecured(configuration);
    encryption(configuration);
    compression(configuration.snapshot());
    deltas(configuration.snapshot());
    noBackups(configuration.snapshot());
    s3(configuration.snapshot());
    bucket(configuration.snapshot());
    seeds(configuration);
    ports(configuration.discovery().initialPeers(), configuration.network());
    reach(configuration, apart);
    timing(configuration);
    ports(configuration);
  }

  private void page(Configuration configuration) {
    if (configuration.page().secure().isPresent()
        && configuration.certificates().serverCert().isEmpty()) {
      refuse(
          Key.LISTEN_PAGE,
          "is served with TLS only; set "
              + problems.nameOf(Key.CA_CERT)
              + " and "
              + problems.nameOf(Key.CA_KEY)
              + ", or reach the page by ssh: e2d page");
    }
  }

  private void needs(Key has, Key wants, String file) {
    if (values.given(has) && !values.given(wants)) {
      String name = problems.nameOf(wants);
      refuse(has, "is set without " + name + "; set " + name + " to " + file);
    }
  }

  /**
   * Other nodes find out by TLS whether this one has certificates, so both sides of etcd must use
   * them.
   */
  private void plaintext(Configuration configuration) {
    Certificates files = configuration.certificates();
    boolean both = files.serverCert().isPresent() && files.peerCert().isPresent();
    if (files.plaintext() && !both) {
      String caCert = problems.nameOf(Key.CA_CERT);
      refuse(
          Key.ALLOW_PLAINTEXT,
          "true is for a cluster that is being changed to TLS; set "
              + caCert
              + " and "
              + problems.nameOf(Key.CA_KEY)
              + " with it, or "
              + caCert
              + " and the pairs for server and peer");
    }
  }

  /** Whoever names some of the files wants TLS everywhere. */
  private void halfSecured(Configuration configuration) {
    Certificates files = configuration.certificates();
    boolean server = files.serverCert().isPresent();
    boolean peer = files.peerCert().isPresent();
    boolean sound = Stream.of(Key.CA_CERT, Key.CA_KEY).allMatch(values::isValid);
    if (!values.given(Key.CA_CERT) || !sound || files.caKey().isPresent() || (server && peer)) {
      return;
    }
    String missing =
        server || peer
            ? problems.nameOf(server ? Key.PEER_CERT : Key.SERVER_CERT)
                + " and "
                + problems.nameOf(server ? Key.PEER_KEY : Key.SERVER_KEY)
            : problems.nameOf(Key.CA_KEY) + ", or certificates and keys for server and peer";
    warn(
        Key.CA_CERT,
        "is set, but "
            + (server ? "members" : peer ? "clients" : "members and clients")
            + " talk to etcd in plain text; set "
            + missing);
  }

  private void encryption(Configuration configuration) {
    if (configuration.snapshot().encryption() && !values.given(Key.CA_KEY)) {
      String caKey = problems.nameOf(Key.CA_KEY);
      refuse(
          Key.SNAPSHOT_ENCRYPTION,
          "true needs "
              + caKey
              + ", which the encryption key is derived from; set "
              + problems.nameOf(Key.CA_CERT)
              + " and "
              + caKey);
    }
  }

  private void compression(Snapshot snapshot) {
    if (snapshot.compression() != Compression.ZSTD) {
      return;
    }
    if (snapshot.format() == Format.E2D) {
      refuse(
          Key.SNAPSHOT_COMPRESSION,
          "zstd is not supported by the Go program; write gzip, or remove snapshot.format");
    } else if (snapshot.encryption()) {
      warn(Key.SNAPSHOT_COMPRESSION, "has no effect on encrypted backups; remove it");
    }
  }

  private void deltas(Snapshot snapshot) {
    boolean sound =
        values.isValid(Key.SNAPSHOT_DELTA_INTERVAL) && values.isValid(Key.SNAPSHOT_INTERVAL);
    if (!sound || snapshot.deltaInterval().isZero()) {
      return;
    }
    if (snapshot.interval().isZero()) {
      refuse(
          Key.SNAPSHOT_DELTA_INTERVAL,
          "needs scheduled backups, which snapshot.interval 0 disables; set that to 5m");
    } else if (snapshot.deltaInterval().compareTo(snapshot.interval()) >= 0) {
      refuse(
          Key.SNAPSHOT_DELTA_INTERVAL,
          GoDuration.format(snapshot.deltaInterval())
              + " is not less than snapshot.interval, "
              + GoDuration.format(snapshot.interval())
              + "; write less, for example 2s");
    }
  }

  private void noBackups(Snapshot snapshot) {
    boolean none = snapshot.file().isEmpty() && values.isValid(Key.SNAPSHOT_FILE);
    Arrays.stream(Key.values())
        .filter(key -> none && key.fullName().startsWith("snapshot.") && values.given(key))
        .findFirst()
        .ifPresent(
            key ->
                warn(
                    key,
                    "has no effect: no backups are made without snapshot.file; set it to the URL of"
                        + " the backup"));
  }

  private void s3(Snapshot snapshot) {
    Optional<String> url = snapshot.file().filter(any -> values.isValid(Key.SNAPSHOT_FILE));
    boolean amazon = url.filter(any -> any.startsWith("s3://")).isPresent();
    Predicate<Key> given = key -> values.given(key) && values.isValid(key);
    if (url.isPresent()
        && !amazon
        && !snapshot.inSpaces()
        && !values.holds(Key.BUNDLE_URL, "s3:")) {
      Stream.of(Key.S3_ENDPOINT, Key.S3_REGION, Key.S3_PATH_STYLE, Key.S3_ROLE_ARN)
          .filter(given)
          .forEach(key -> warn(key, "has no effect without an s3:// URL in snapshot.file"));
    } else if (snapshot.inSpaces()) {
      Stream.of(Key.S3_REGION, Key.S3_ROLE_ARN)
          .filter(given)
          .forEach(key -> warn(key, "has no effect with DigitalOcean Spaces; remove it"));
    }
  }

  /** Names of some old buckets have capitals, all others none. */
  private void bucket(Snapshot snapshot) {
    snapshot
        .file()
        .filter(url -> url.startsWith("s3://") && values.isValid(Key.SNAPSHOT_FILE))
        .map(url -> url.substring("s3://".length()).split("/", 2)[0])
        .filter(name -> !name.equals(name.toLowerCase(Locale.ROOT)))
        .ifPresent(
            name ->
                warn(
                    Key.SNAPSHOT_FILE,
                    "names the bucket "
                        + name
                        + ", but names of buckets have no capitals since 2018; check whether it is "
                        + name.toLowerCase(Locale.ROOT)));
  }

  private void seeds(Configuration configuration) {
    boolean sound = values.isValid(Key.DISCOVERY_TYPE) && values.isValid(Key.INITIAL_PEERS);
    boolean fixed = configuration.discovery().type().equals("static");
    boolean several = configuration.requiredClusterSize() > 1;
    if (sound && fixed && several && configuration.discovery().initialPeers().isEmpty()) {
      refuse(
          Key.CLUSTER_SIZE,
          configuration.requiredClusterSize()
              + " needs a way to find peers; set discovery.initialPeers or discovery.type");
    }
    int named = nodes(configuration);
    if (sound && fixed && named > 2 && !values.given(Key.CLUSTER_SIZE)) {
      warn(
          Key.CLUSTER_SIZE,
          "is not set, so that one of the "
              + named
              + " nodes that discovery.initialPeers means is the cluster, and the others are"
              + " spares; set it to 3, 5 or 7 for a cluster that survives the loss of a node");
    }
    if (fixed && values.given(Key.DISCOVERY_MATCHES) && sound) {
      warn(Key.DISCOVERY_MATCHES, "has no effect without discovery.type; set the type");
    }
  }

  /** Each node may leave itself out of the list. */
  private static int nodes(Configuration configuration) {
    List<HostPort> peers = configuration.discovery().initialPeers();
    HostPort own = configuration.network().gossip().advertised();
    boolean literal = peers.stream().allMatch(peer -> Address.isLiteral(peer.host()));
    return peers.size() + (literal && !peers.isEmpty() && !peers.contains(own) ? 1 : 0);
  }

  /** People write the addresses of etcd here, which answers nothing to a node. */
  private void ports(List<HostPort> peers, Network network) {
    for (Listener etcd : List.of(network.peer(), network.client())) {
      peers.stream()
          .filter(peer -> peer.port() == etcd.port() && etcd.port() != network.gossip().port())
          .findFirst()
          .filter(peer -> values.isValid(Key.INITIAL_PEERS))
          .ifPresent(
              peer ->
                  refuse(
                      Key.INITIAL_PEERS,
                      peer
                          + " has a port of etcd, but nodes find each other at "
                          + problems.nameOf(Key.LISTEN_GOSSIP)
                          + "; write "
                          + new HostPort(peer.host(), network.gossip().port())));
    }
  }

  /** A loopback address would lead every peer to itself. */
  private void reach(Configuration configuration, BooleanSupplier apart) {
    boolean detected = !values.given(Key.HOST) && Address.isLoopback(configuration.host());
    boolean here =
        configuration.discovery().initialPeers().stream()
            .anyMatch(peer -> Address.isLoopback(peer.host()));
    Network network = configuration.network();
    boolean chosen =
        Stream.of(network.gossip(), network.peer())
            .allMatch(listener -> Address.isLoopback(listener.bindHost()));
    if (detected && !here && !chosen && configuration.requiredClusterSize() > 1) {
      refuse(
          Key.HOST,
          "is not set, and this machine has only loopback, where other machines do not reach it;"
              + " connect it to their network, or write 127.0.0.1 if all nodes run here");
    }
    boolean misled =
        Stream.of(network.gossip(), network.peer(), network.client())
            .anyMatch(listener -> Address.isLoopback(listener.advertised().host()));
    if (misled && !here && configuration.requiredClusterSize() > 1 && apart.getAsBoolean()) {
      told(Key.LISTEN_GOSSIP, network.gossip());
      told(Key.LISTEN_PEER, network.peer());
      told(Key.LISTEN_CLIENT, network.client());
    }
  }

  private void told(Key key, Listener listener) {
    String host = listener.advertised().host();
    Key blamed = values.given(Key.HOST) && !values.given(key) ? Key.HOST : key;
    if (Address.isLoopback(host) && values.given(blamed) && values.isValid(blamed)) {
      refuse(
          blamed,
          host
              + " leads every other node to itself; write an address of this machine that they"
              + " reach");
    }
  }

  private void timing(Configuration configuration) {
    Duration interval = configuration.timing().healthCheckInterval();
    Duration timeout = configuration.timing().healthCheckTimeout();
    boolean sound =
        values.isValid(Key.HEALTH_CHECK_INTERVAL) && values.isValid(Key.HEALTH_CHECK_TIMEOUT);
    if (!sound || timeout.compareTo(interval) >= 0) {
      return;
    }
    refuse(
        Key.HEALTH_CHECK_TIMEOUT,
        GoDuration.format(timeout)
            + " is less than "
            + problems.nameOf(Key.HEALTH_CHECK_INTERVAL)
            + ", "
            + GoDuration.format(interval)
            + "; write at least that");
  }

  private void ports(Configuration configuration) {
    List<Key> keys =
        new ArrayList<>(List.of(Key.LISTEN_CLIENT, Key.LISTEN_PEER, Key.LISTEN_GOSSIP));
    List<Listener> listeners =
        new ArrayList<>(
            List.of(
                configuration.network().client(),
                configuration.network().peer(),
                configuration.network().gossip()));
    for (Key key : List.of(Key.LISTEN_WEB, Key.LISTEN_PAGE)) {
      Optional<HostPort> at =
          key == Key.LISTEN_WEB ? configuration.webAddress() : configuration.page().secure();
      at.ifPresent(address -> keys.add(key));
      at.ifPresent(address -> listeners.add(new Listener(address.host(), address, false)));
    }
    for (int i = 0; i < keys.size(); i++) {
      for (int j = i + 1; j < keys.size(); j++) {
        if (clash(listeners.get(i), listeners.get(j))
            && values.isValid(keys.get(i))
            && values.isValid(keys.get(j))) {
          boolean second = values.given(keys.get(j));
          Key blamed = keys.get(second ? j : i);
          Key other = keys.get(second ? i : j);
          refuse(
              blamed,
              "has the port "
                  + listeners.get(i).port()
                  + " of "
                  + problems.nameOf(other)
                  + " on the same host; choose another port");
        }
      }
    }
  }

  private static boolean clash(Listener one, Listener other) {
    return one.port() == other.port()
        && (one.bindHost().equals(other.bindHost())
            || Address.isUnspecified(one.bindHost())
            || Address.isUnspecified(other.bindHost()));
  }

  private void refuse(Key key, String message) {
    values.refuse(key, origin(key), message);
  }

  private void warn(Key key, String message) {
    problems.warn(origin(key), message);
  }

  /** Reports a key that was set, or whose default contradicts another key. */
  private ValueOrigin origin(Key key) {
    return draft
        .value(key)
        .map(GivenValue::origin)
        .orElseGet(() -> new ValueOrigin("default", 0, problems.nameOf(key)));
  }
}
