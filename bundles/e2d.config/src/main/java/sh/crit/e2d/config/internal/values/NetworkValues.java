package sh.crit.e2d.config.internal.values;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.ValueTypes.WebAddresses;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue.Items;
import sh.crit.e2d.config.internal.model.GivenValue.Scalar;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.internal.files.NodeFiles;

/** Determines the node's listening and advertised addresses. */
final class NetworkValues {
  /** The default port of {@code listen.web}. */
  private static final int WEB_PORT = 7981;

  /** The default port of {@code listen.page}. */
  private static final int SECURE_PAGE_PORT = 7982;

  /**
   * The default port of the status page on loopback. It is below the gossip port, because
   * additional nodes on a machine commonly use the ports above the gossip port.
   */
  private static final int LOOPBACK_PAGE_PORT = 7979;

  private static final Logger LOG = LoggerFactory.getLogger(NetworkValues.class);

  private final ValueParser values;
  private final HostAddresses hosts;
  private final Address client;
  private final Address peer;
  private final Address gossip;
  private final String host;
  private final List<String> peers;
  private final Optional<AdvertisedAddress> detected;

  /** Whether the peers come from discovery rather than from the configuration. */
  private final boolean discovered;

  /** Whether the peers are discovered through a cloud API. */
  private final boolean cloud;

  NetworkValues(Draft draft, ValueParser values, HostAddresses hosts, NodeFiles files) {
    this.values = values;
    this.hosts = hosts;
    this.client = address(Keys.LISTEN_CLIENT);
    this.peer = address(Keys.LISTEN_PEER);
    this.gossip = address(Keys.LISTEN_GOSSIP);
    this.peers = peers(draft);
    String type =
        draft.scalar(Keys.DISCOVERY_TYPE).map(Scalar::text).orElse(Keys.DISCOVERY_TYPE.fallback());
    this.discovered = !type.equalsIgnoreCase(Keys.DISCOVERY_TYPE.fallback());
    this.cloud = discovered && !type.toLowerCase(Locale.ROOT).matches("(file|dns).*");
    Optional<String> given = draft.scalar(Keys.HOST).flatMap(this::checked);
    this.detected =
        given.isPresent()
            ? Optional.empty()
            : DiscoveredAddress.read(files.discoveredAddress())
                .flatMap(hosts::discovered)
                .or(() -> previous(files))
                .or(() -> Optional.of(hosts.own(peers, cloud)));
    this.host = given.orElseGet(() -> detected.orElseThrow().address());
  }

  /** Returns the address by which the cluster knows this member, if the machine still has it. */
  private Optional<AdvertisedAddress> previous(NodeFiles files) {
    if (!Files.isDirectory(files.member())) {
      return Optional.empty();
    }
    try {
      return hosts.previous(
          Files.exists(files.address())
              ? Optional.of(Files.readString(files.address()).strip())
              : Optional.empty());
    } catch (IOException e) {
      LOG.warn("cannot read the address that this node advertised before: {}", e.toString());
      return Optional.empty();
    }
  }

  private static List<String> peers(Draft draft) {
    List<String> hosts = new ArrayList<>();
    for (Scalar item : draft.items(Keys.INITIAL_PEERS).map(Items::items).orElse(List.of())) {
      try {
        hosts.add(Address.ofPeer(item.text(), 1).host());
      } catch (IllegalArgumentException e) {
        LOG.debug("DiscoveryValues refuses a peer: {}", e.getMessage());
      }
    }
    return hosts;
  }

  /** Whether any peer resolves to a non-loopback address within a short timeout. */
  boolean hasRemotePeer() {
    return hosts.resolveSoon(peers).values().stream()
        .anyMatch(address -> !address.isLoopbackAddress());
  }

  /**
   * Returns the host to advertise for gossip. If the host name resolves to loopback, as Debian's
   * own name does (127.0.1.1), this machine's detected address is used instead, because other nodes
   * receive the resolved address.
   */
  private String reachable() {
    boolean here = Address.isLoopback(host) || peers.stream().anyMatch(Address::isLoopback);
    if (here || Address.isLiteral(host)) {
      return host;
    }
    boolean loopback = hosts.resolve(host).filter(InetAddress::isLoopbackAddress).isPresent();
    String own = loopback ? hosts.own(peers, cloud).address() : host;
    return Address.isLoopback(own) ? host : own;
  }

  /** The host to advertise for a listen address that does not specify a host. */
  String host() {
    return host;
  }

  /** This machine's detected address and why it was chosen; empty if the host is configured. */
  Optional<AdvertisedAddress> detected() {
    return detected;
  }

  Listener client() {
    boolean tls = requiresTls(Keys.SERVER_CERT) && !values.get(Keys.PLAIN_CLIENTS);
    return listener(client, host, tls);
  }

  Listener peer() {
    return listener(peer, host, requiresTls(Keys.PEER_CERT));
  }

  private boolean requiresTls(Key<Optional<Path>> certificate) {
    return values.get(certificate).isPresent() && !values.get(Keys.ALLOW_PLAINTEXT);
  }

  Listener gossip() {
    return listener(
        gossip,
        reachable(),
        values.get(Keys.CA_KEY).isPresent() || values.get(Keys.PEER_CERT).isPresent());
  }

  Optional<HostPort> page(Key<?> key) {
    return optional(key, SECURE_PAGE_PORT);
  }

  /**
   * Returns the HTTP addresses. If gossip listens on a loopback address, the status page uses the
   * same one, because nodes that share a machine each have their own loopback address.
   */
  WebAddresses web(Key<?> key) {
    Optional<HostPort> web = optional(key, WEB_PORT);
    boolean covered =
        web.map(HostPort::host)
            .filter(at -> Address.isLoopback(at) || Address.isUnspecified(at))
            .isPresent();
    String gossipHost = values.get(Keys.LISTEN_GOSSIP).bindHost();
    List<Integer> taken = List.of(client.port(), peer.port(), gossip.port());
    int port = LOOPBACK_PAGE_PORT;
    while (taken.contains(port)) {
      port--;
    }
    HostPort loopback =
        new HostPort(Address.isLoopback(gossipHost) ? gossipHost : "127.0.0.1", port);
    return new WebAddresses(
        web, Optional.of(loopback).filter(at -> !covered && !values.isOff(key)));
  }

  private Optional<HostPort> optional(Key<?> key, int defaultPort) {
    if (!values.given(key) || values.isOff(key)) {
      return Optional.empty();
    }
    Address address =
        values.parsed(
            key,
            new Address(Address.ANY, defaultPort),
            text -> Address.parse(MessageText.isDigits(text) ? ":" + text : text, defaultPort));
    Listener listener = listener(address, host, false);
    return Optional.of(new HostPort(listener.bindHost(), listener.port()));
  }

  private Address address(Key<?> key) {
    int defaultPort = Address.parse(key.fallback(), 0).port();
    return values.parsed(
        key,
        text -> {
          boolean port = MessageText.isDigits(text);
          Address address = Address.parse(port ? ":" + text : text, defaultPort);
          return new Address(inUrl(address.host()), address.port());
        });
  }

  private Optional<String> checked(Scalar given) {
    String text = given.text();
    boolean brackets = text.startsWith("[") && text.endsWith("]");
    String bare = brackets ? text.substring(1, text.length() - 1) : Address.plain(text);
    if (!Address.isHost(bare)) {
      values.refuse(
          Keys.HOST, given, "is not a host; write an address or a name without port or scheme");
      return Optional.empty();
    }
    if (bare.toLowerCase(Locale.ROOT).startsWith("fe80:")) {
      values.refuse(
          Keys.HOST,
          given,
          "is a link-local address, which other machines cannot use without the name of an"
              + " interface; write another address of this machine");
      return Optional.empty();
    }
    if (Address.isUnspecified(bare)) {
      values.refuse(
          Keys.HOST,
          given,
          "is not an address that peers can reach; write an address of this machine");
      return Optional.empty();
    }
    try {
      return Optional.of(inUrl(bare));
    } catch (IllegalArgumentException e) {
      values.refuse(Keys.HOST, given, e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * If a host name contains an underscore, returns its IP address instead. Container names may
   * contain underscores, which URLs and certificates do not allow.
   *
   * @throws IllegalArgumentException if the name resolves to no usable address; the message is
   *     worded like those of {@link Address#parse}
   */
  private String inUrl(String name) {
    if (name.indexOf('_') < 0) {
      return name;
    }
    return hosts
        .resolve(name)
        .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
        .map(InterfaceAddresses::text)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "has an underscore, which URLs do not allow, and resolves to no address that"
                    + " others reach; write an address, or give the machine or container a"
                    + " name like "
                    + MessageText.printable(name.replace('_', '-'))));
  }

  /**
   * Creates the listener for an address. etcd binds only to IP addresses, so a host name is
   * resolved for binding, but advertised as it is. A name that does not resolve is reported later,
   * by the checks of the machine.
   */
  private Listener listener(Address address, String advertisedHost, boolean tls) {
    if (Address.isUnspecified(address.host())) {
      return new Listener(everywhere(address), new HostPort(advertisedHost, address.port()), tls);
    }
    boolean literal = address.host().indexOf(':') >= 0;
    String bind = literal ? address.host() : bound(address);
    return new Listener(bind, new HostPort(address.host(), address.port()), tls);
  }

  /**
   * Returns the address to bind for a host name. Debian resolves a machine's own name to 127.0.1.1,
   * which other machines cannot reach. If peers may be remote, the wildcard address is used
   * instead.
   */
  private String bound(Address address) {
    Optional<InetAddress> here = hosts.resolve(address.host());
    boolean own = here.filter(InetAddress::isLoopbackAddress).isPresent();
    return own && !Address.isLoopback(address.host()) && (discovered || hasRemotePeer())
        ? everywhere(address)
        : here.map(InetAddress::getHostAddress).orElse(address.host());
  }

  /**
   * Returns the wildcard address. If peers may connect over IPv6, this is the IPv6 wildcard, which
   * also accepts IPv4 connections.
   */
  private String everywhere(Address address) {
    String reached = Address.isLiteral(host) ? host : hosts.own(List.of(), cloud).address();
    boolean ipv6 = address.host().indexOf(':') >= 0 || reached.indexOf(':') >= 0;
    return ipv6 ? "::" : Address.ANY;
  }
}
