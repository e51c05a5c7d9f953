package sh.crit.e2d.config.internal.model;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Configuration.Certificates;
import sh.crit.e2d.config.Configuration.Listener;
import sh.crit.e2d.config.Configuration.Network;
import sh.crit.e2d.config.Configuration.Snapshot;
import sh.crit.e2d.config.internal.schema.Key;
import sh.crit.e2d.config.internal.values.GoDuration;

/**
 * Separates the changes of a configuration that take effect while the node runs from those that
 * need a restart.
 *
 * @param inForce the configuration that the node continues with
 * @param waiting the changes that need a restart, in the order of the documentation
 */
public record LiveUpdate(Configuration inForce, List<Change> waiting) {
  /** Shown for a value that is not set. */
  private static final String NOTHING = "nothing";

  public LiveUpdate {
    waiting = List.copyOf(waiting);
  }

  /**
   * A change that takes effect after a restart.
   *
   * @param key its name in the newest version, or that of a whole section
   * @param from the active value, for messages
   * @param to the value in the file, for messages
   */
  public record Change(String key, String from, String to) {
    private static Change of(Key key, Object from, Object to) {
      return key.hidden()
          ? new Change(key.fullName(), "one", "another")
          : new Change(key.fullName(), shown(from), shown(to));
    }

    private static String shown(Object value) {
      Object plain =
          value instanceof Optional<?> maybe ? maybe.map(Object.class::cast).orElse("") : value;
      String text = String.valueOf(plain);
      return text.isEmpty() ? NOTHING : MessageText.printable(text);
    }
  }

  /**
   * Compares a new configuration with the active one.
   *
   * @param running the configuration at the node's start, with all live changes since
   * @param fresh the current content of the file
   */
  public static LiveUpdate of(Configuration running, Configuration fresh) {
    List<Change> waiting = new ArrayList<>();
    boolean certificates = sameSchemes(running.certificates(), fresh.certificates());
    boolean listeners = listeners(running).equals(listeners(fresh));
    Map<Key, Object> before = fixed(running, certificates, listeners);
    fixed(fresh, certificates, listeners)
        .forEach(
            (key, value) -> {
              if (!value.equals(before.get(key))) {
                waiting.add(Change.of(key, before.get(key), value));
              }
            });
    Snapshot snapshot = fresh.snapshot();
    if (snapshot.encryption() && running.certificates().caKey().isEmpty()) {
      snapshot = running.snapshot();
      waiting.add(new Change("snapshot", "no encryption", "encryption"));
    }
    String host = listeners ? fresh.host() : running.host();
    return new LiveUpdate(merge(running, fresh, host, snapshot, certificates), waiting);
  }

  /** A change between http and https changes the URLs at which other members know this one. */
  private static boolean sameSchemes(Certificates running, Certificates fresh) {
    return running.serverCert().isPresent() == fresh.serverCert().isPresent()
        && running.peerCert().isPresent() == fresh.peerCert().isPresent()
        && running.plaintext() == fresh.plaintext();
  }

  /** Keeps the CA key, because gossip cannot change its key while it runs. */
  private static Certificates merge(Certificates running, Certificates fresh) {
    return new Certificates(
        fresh.caCert(),
        running.caKey(),
        fresh.serverCert(),
        fresh.serverKey(),
        fresh.peerCert(),
        fresh.peerKey(),
        running.life(),
        running.serverNames(),
        running.plaintext());
  }

  /** Another address for the listeners that have none of their own. */
  private static Network withHost(Network network, String from, String to) {
    return new Network(
        withHost(network.client(), from, to),
        withHost(network.peer(), from, to),
        withHost(network.gossip(), from, to));
  }

  private static Listener withHost(Listener listener, String from, String to) {
    return listener.advertised().host().equals(from)
        ? new Listener(listener.bindHost(), new HostPort(to, listener.port()), listener.tls())
        : listener;
  }

  private static Configuration merge(
      Configuration running,
      Configuration fresh,
      String host,
      Snapshot snapshot,
      boolean certificates) {
    return new Configuration(
        running.name(),
        running.dataDir(),
        running.clusterToken(),
        fresh.requiredClusterSize(),
        host,
        withHost(running.network(), running.host(), host),
        certificates ? merge(running.certificates(), fresh.certificates()) : running.certificates(),
        fresh.etcdBinary(),
        fresh.etcdFlags(),
        fresh.defragmenting(),
        fresh.etcdUser(),
        fresh.recovery(),
        fresh.timing(),
        fresh.discovery(),
        snapshot,
        fresh.bundle(),
        fresh.pluginSigners(),
        fresh.webAddress(),
        fresh.page(),
        fresh.alerts());
  }

  /**
   * The keys that cannot change while the node runs. Keys that only affect the start of etcd are
   * not among them, because core restarts etcd for them.
   *
   * @param certificates whether the certificates can change
   * @param host whether the address that others are told can change
   */
  private static Map<Key, Object> fixed(Configuration from, boolean certificates, boolean host) {
    Map<Key, Object> fixed = new EnumMap<>(Key.class);
    fixed.put(Key.NAME, from.name());
    fixed.put(Key.DATA_DIR, from.dataDir());
    fixed.put(Key.CLUSTER_TOKEN, from.clusterToken());
    if (!host) {
      fixed.put(Key.HOST, from.host());
    }
    fixed.putAll(listeners(from));
    if (!certificates) {
      fixed.put(Key.CA_CERT, from.certificates().caCert());
    }
    fixed.put(Key.CA_KEY, from.certificates().caKey());
    if (!certificates) {
      fixed.put(Key.SERVER_CERT, from.certificates().serverCert());
      fixed.put(Key.SERVER_KEY, from.certificates().serverKey());
      fixed.put(Key.PEER_CERT, from.certificates().peerCert());
      fixed.put(Key.PEER_KEY, from.certificates().peerKey());
    }
    fixed.put(Key.ALLOW_PLAINTEXT, from.certificates().plaintext());
    fixed.put(Key.SERVER_NAMES, from.certificates().serverNames());
    fixed.put(Key.CERT_LIFE, GoDuration.format(from.certificates().life()));
    return fixed;
  }

  private static Map<Key, Object> listeners(Configuration from) {
    return Map.of(
        Key.LISTEN_CLIENT,
        address(from.network().client(), from.host()),
        Key.LISTEN_PEER,
        address(from.network().peer(), from.host()),
        Key.LISTEN_GOSSIP,
        address(from.network().gossip(), from.host()));
  }

  /** Omits the advertised host if it follows from {@code host}, which is reported itself. */
  private static String address(Listener listener, String host) {
    String advertised = listener.advertised().host();
    return new HostPort(listener.bindHost(), listener.port())
        + (advertised.equals(host) ? "" : " as " + advertised);
  }
}
