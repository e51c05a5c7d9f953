package sh.crit.e2d.etcd.internal.binary;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * The validated configuration of the local etcd.
 *
 * @param files the node's files
 * @param binary the configured binary, empty to search for one
 * @param home the installation directory of e2d, empty if unknown
 * @param listenClient where etcd listens for clients
 * @param listenPeer where it listens for peers
 * @param advertiseClient the advertised client URL
 * @param advertisePeer the advertised peer URL
 * @param server the PEM files for the client port
 * @param peer the PEM files for the peer port
 * @param flags additional flags as {@code --name=value}; the configuration rejects flags that e2d
 *     sets itself
 */
public record EtcdSettings(
    NodeFiles files,
    Optional<Path> binary,
    Optional<Path> home,
    ListenUrl listenClient,
    ListenUrl listenPeer,
    ListenUrl advertiseClient,
    ListenUrl advertisePeer,
    TlsFiles server,
    TlsFiles peer,
    List<String> flags) {
  public static final String LISTEN_CLIENT = "--listen-client-urls=";
  public static final String LISTEN_PEER = "--listen-peer-urls=";

  public EtcdSettings {
    flags = List.copyOf(flags);
  }

  /**
   * Validates a configuration.
   *
   * @param home the installation directory of e2d, null if unknown
   * @throws E2dException BAD_CONFIGURATION with the invalid setting and its value
   */
  public static EtcdSettings of(EtcdConfig config, String home) throws E2dException {
    ListenUrl listenClient = ListenUrl.parse("listenClientUrl", text(config.listenClientUrl()));
    ListenUrl listenPeer = ListenUrl.parse("listenPeerUrl", text(config.listenPeerUrl()));
    return new EtcdSettings(
        new NodeFiles(
            path("dataDir", config.dataDir())
                .orElseThrow(() -> bad("dataDir", "dataDir is empty; set it to a directory"))),
        path("binary", config.binary()),
        path("e2d.home", home),
        listenClient,
        listenPeer,
        ListenUrl.parse("advertiseClientUrl", text(config.advertiseClientUrl())),
        ListenUrl.parse("advertisePeerUrl", text(config.advertisePeerUrl())),
        new TlsFiles(
                "server",
                text(config.caCert()),
                text(config.serverCert()),
                text(config.serverKey()))
            .validated("listenClientUrl", listenClient),
        new TlsFiles("peer", peerCaCert(config), text(config.peerCert()), text(config.peerKey()))
            .validated("listenPeerUrl", listenPeer),
        Arrays.stream(config.flags()).map(flag -> "--" + flag).toList());
  }

  /** Returns the file with the CAs of the peer port; empty for none. */
  public static String peerCaCert(EtcdConfig config) {
    return text(text(config.peerCaCert()).isEmpty() ? config.caCert() : config.peerCaCert());
  }

  /**
   * Returns the settings for a start on existing data. This member's peer URL in the stored member
   * list decides whether peers use TLS, so a configured change takes effect only once that URL has
   * changed.
   *
   * @throws E2dException BAD_CONFIGURATION if that URL uses TLS and this member has no certificate
   */
  public EtcdSettings asListed(DataDescriptor data) throws E2dException {
    Optional<String> listed =
        data.members().stream()
            .filter(m -> m.id() == data.memberId())
            .flatMap(m -> m.peerUrls().stream())
            .findFirst();
    boolean tls = listed.filter(url -> url.startsWith("https:")).isPresent();
    if (tls && !peer.present()) {
      throw bad(
          "peerCert",
          "peerCert is missing: the other members connect to this one with TLS, at "
              + listed.get()
              + "; set peerCert and peerKey, and serverCert and serverKey if clients have"
              + " certificates");
    }
    return listed.isEmpty() || !peer.present() ? this : withPeers(tls);
  }

  /**
   * Returns these settings with peer TLS on or off. Turning it off also turns off TLS for clients,
   * which include the other e2d nodes.
   */
  private EtcdSettings withPeers(boolean tls) {
    return new EtcdSettings(
        files,
        binary,
        home,
        tls ? listenClient : listenClient.plain(),
        tls ? listenPeer.secured() : listenPeer.plain(),
        tls ? advertiseClient : advertiseClient.plain(),
        tls ? advertisePeer.secured() : advertisePeer.plain(),
        server,
        peer,
        flags);
  }

  /** Returns these settings with converted copies in place of PEM files that etcd cannot parse. */
  public EtcdSettings readable(PemCopies copies) {
    return new EtcdSettings(
        files,
        binary,
        home,
        listenClient,
        listenPeer,
        advertiseClient,
        advertisePeer,
        copies.forStart(server),
        copies.forStart(peer),
        flags);
  }

  public EtcdSettings withFlags(List<String> others) {
    return new EtcdSettings(
        files,
        binary,
        home,
        listenClient,
        listenPeer,
        advertiseClient,
        advertisePeer,
        server,
        peer,
        others);
  }

  /**
   * Returns the URLs on which clients are served. If a plaintext URL is configured although there
   * are certificates, both schemes are served.
   */
  public String listenClientUrls() {
    return server.present() && !listenClient.https()
        ? listenClient + "," + listenClient.secured()
        : listenClient.toString();
  }

  /**
   * Returns the flags that make etcd serve without TLS although it has certificates. They are
   * recorded with etcd's other flags at a start, because removing them requires a restart.
   */
  List<String> plaintextFlags() {
    List<String> found = new ArrayList<>();
    if (server.present() && !listenClient.https()) {
      found.add(LISTEN_CLIENT + listenClientUrls());
    }
    if (peer.present() && !listenPeer.https()) {
      found.add(LISTEN_PEER + listenPeer);
    }
    return found;
  }

  /** Returns a warning if other machines can connect to one of etcd's ports without TLS. */
  public List<String> openPorts() {
    String open =
        Stream.of(listenClient, listenPeer)
            .filter(ListenUrl::isOpen)
            .map(url -> new HostPort(url.host(), url.port()).toString())
            .collect(Collectors.joining(" and "));
    String advice =
        server.present() && listenPeer.https()
            ? " unless etcd asks for a password: remove tls.plainClients when all clients have certificates"
            : ": set caCert and caKey, or listen on 127.0.0.1";
    return open.isEmpty()
        ? List.of()
        : List.of(
            "etcd listens without TLS on "
                + open
                + ", so anyone who can connect can read and change all data"
                + advice);
  }

  private static Optional<Path> path(String key, String value) throws E2dException {
    try {
      return text(value).isEmpty() ? Optional.empty() : Optional.of(Path.of(text(value)));
    } catch (InvalidPathException e) {
      throw bad(key, key + " is '" + value + "', which is not a path: " + e.getReason());
    }
  }

  private static String text(String value) {
    return value == null ? "" : value.strip();
  }

  static E2dException bad(String key, String message) {
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "config.etcd", key, message);
  }
}
