package sh.crit.e2d.config.internal.values;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.config.internal.values.InterfaceAddresses.Candidate;

/**
 * Looks up this machine's addresses and caches them, so that a network interface that comes up
 * later does not look like a configuration change.
 *
 * <p>If the machine has only a loopback address, e2d fails to start, and the system service retries
 * every 5 seconds. If {@code host} is configured, the node waits for the network instead.
 */
public final class LocalHostAddresses implements HostAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(LocalHostAddresses.class);
  private static final String LOOPBACK = "127.0.0.1";
  private static final int DISCARD_PORT = 9;

  /**
   * The timeout of a name lookup. Long enough to try a second name server if the first does not
   * answer.
   */
  private static final long NAMES_MILLIS = 6000;

  private final Map<String, Lookup> lookups = new ConcurrentHashMap<>();
  private final Map<Question, AdvertisedAddress> own = new ConcurrentHashMap<>();
  private final Map<Optional<String>, Optional<AdvertisedAddress>> previous =
      new ConcurrentHashMap<>();

  private final Map<String, Optional<AdvertisedAddress>> discovered = new ConcurrentHashMap<>();

  private record Question(List<String> peers, boolean cloud) {}

  /**
   * A DNS lookup.
   *
   * @param soon completes with the answer, or with empty if the lookup times out. All callers share
   *     the same deadline
   */
  private record Lookup(
      CompletableFuture<Optional<InetAddress>> answer,
      CompletableFuture<Optional<InetAddress>> soon) {
    static Lookup of(String host) {
      CompletableFuture<Optional<InetAddress>> answer =
          Address.isLiteral(host)
              ? CompletableFuture.completedFuture(lookUp(host))
              : CompletableFuture.supplyAsync(
                  () -> lookUp(host), LocalHostAddresses::runInBackground);
      return new Lookup(
          answer, answer.copy().completeOnTimeout(Optional.empty(), NAMES_MILLIS, MILLISECONDS));
    }
  }

  @Override
  public AdvertisedAddress own(List<String> peers, boolean cloud) {
    return own.computeIfAbsent(new Question(List.copyOf(peers), cloud), this::detect);
  }

  @Override
  public Optional<AdvertisedAddress> previous(Optional<String> recorded) {
    return previous.computeIfAbsent(recorded, LocalHostAddresses::find);
  }

  @Override
  public Optional<AdvertisedAddress> discovered(String recorded) {
    return discovered.computeIfAbsent(recorded, LocalHostAddresses::findDiscovered);
  }

  private static Optional<AdvertisedAddress> findDiscovered(String recorded) {
    try {
      return device(recorded)
          .map(device -> new AdvertisedAddress(recorded, device.getName() + ", from discovery"));
    } catch (SocketException e) {
      LOG.debug("cannot list the network interfaces", e);
      return Optional.empty();
    }
  }

  private static Optional<AdvertisedAddress> find(Optional<String> recorded) {
    if (recorded.filter(Address::isLoopback).isPresent()) {
      // Ignore a recorded loopback address: the machine had no network when it first started.
      return Optional.empty();
    }
    try {
      return recorded.isPresent()
          ? device(recorded.get())
              .filter(device -> !isFloating(recorded.get(), device))
              .filter(device -> !isInside(device.getName()))
              .map(
                  device -> new AdvertisedAddress(recorded.get(), device.getName() + ", as before"))
          : AddressSelector.ofEarlierVersions(InterfaceAddresses.list())
              .map(each -> new AdvertisedAddress(each.text(), each.device() + ", as before"));
    } catch (SocketException e) {
      LOG.debug("cannot list the network interfaces", e);
      return Optional.empty();
    }
  }

  /**
   * Whether the address looks like a floating IP: it is a /32 or /128, while another address of the
   * interface has a subnet. It may have been recorded only because the network was not up yet.
   */
  private static boolean isFloating(String address, NetworkInterface device) {
    InetAddress own = lookUp(address).orElseThrow();
    List<InterfaceAddress> family =
        device.getInterfaceAddresses().stream()
            .filter(each -> each.getAddress().getClass() == own.getClass())
            .filter(each -> !each.getAddress().isLinkLocalAddress())
            .filter(each -> !each.getAddress().isLoopbackAddress())
            .toList();
    int whole = own.getAddress().length * Byte.SIZE;
    return family.stream()
            .filter(each -> each.getAddress().equals(own))
            .anyMatch(each -> each.getNetworkPrefixLength() == whole)
        && family.stream().anyMatch(each -> each.getNetworkPrefixLength() < whole);
  }

  /**
   * Whether the interface leads only to containers, although the machine also has a real network.
   * Its address may have been recorded only because the real network was not up yet.
   */
  private static boolean isInside(String device) {
    try {
      List<Candidate> all = InterfaceAddresses.list();
      return all.stream()
              .anyMatch(each -> each.device().equals(device) && AddressSelector.isVirtual(each))
          && all.stream().anyMatch(each -> !AddressSelector.isVirtual(each));
    } catch (SocketException e) {
      LOG.debug("cannot list the network interfaces", e);
      return false;
    }
  }

  /** Returns the interface that has the address, even if its cable is unplugged. */
  private static Optional<NetworkInterface> device(String address) throws SocketException {
    Optional<InetAddress> literal =
        Optional.of(address).filter(Address::isLiteral).flatMap(LocalHostAddresses::lookUp);
    return literal.isPresent()
        ? Optional.ofNullable(NetworkInterface.getByInetAddress(literal.get()))
        : Optional.empty();
  }

  @Override
  public Optional<InetAddress> resolve(String host) {
    return lookup(host).answer().join();
  }

  @Override
  public Map<String, InetAddress> resolveSoon(List<String> names) {
    names.forEach(this::lookup);
    Map<String, InetAddress> found = new HashMap<>();
    names.forEach(
        name -> lookup(name).soon().join().ifPresent(address -> found.put(name, address)));
    return found;
  }

  private Lookup lookup(String host) {
    return lookups.computeIfAbsent(host, Lookup::of);
  }

  private static void runInBackground(Runnable task) {
    DaemonThreads.start("e2d-names", task);
  }

  private static Optional<InetAddress> lookUp(String host) {
    try {
      return Optional.of(InetAddress.getByName(host));
    } catch (UnknownHostException e) {
      LOG.debug("{} does not resolve: {}", host, e.getMessage());
      return Optional.empty();
    }
  }

  private AdvertisedAddress detect(Question question) {
    List<String> peers = question.peers();
    try {
      List<Candidate> all = InterfaceAddresses.listForChoice();
      Set<InetAddress> sources = all.size() < 2 ? Set.of() : sources(peers);
      Set<String> routed =
          all.stream()
              .filter(each -> sources.contains(each.address()))
              .map(Candidate::device)
              .collect(Collectors.toSet());
      Set<InetAddress> named = all.size() < 2 ? Set.of() : named(peers);
      return AddressSelector.choose(
              withoutUnnamed(all, named),
              each ->
                  sources.contains(each.address())
                      || (named.contains(each.address())
                          && (sources.isEmpty() || routed.contains(each.device()))),
              question.cloud())
          .orElse(new AdvertisedAddress(LOOPBACK, "no other address"));
    } catch (SocketException e) {
      LOG.warn("cannot list the network interfaces, using {}: {}", LOOPBACK, e.toString());
      return new AdvertisedAddress(LOOPBACK, "the interfaces cannot be listed");
    }
  }

  Set<InetAddress> named(List<String> peers) {
    return Set.copyOf(resolveSoon(peers).values());
  }

  /**
   * If the peer list contains an address of an interface, drops the other addresses of that
   * interface. Otherwise its first address could be chosen, which may be a floating IP.
   */
  private static List<Candidate> withoutUnnamed(List<Candidate> all, Set<InetAddress> named) {
    Set<String> devices =
        all.stream()
            .filter(each -> named.contains(each.address()) && !each.isSingle())
            .map(Candidate::device)
            .collect(Collectors.toSet());
    return all.stream()
        .filter(each -> named.contains(each.address()) || !devices.contains(each.device()))
        .toList();
  }

  /** Returns the source addresses that packets to the peers would have. */
  Set<InetAddress> sources(List<String> peers) {
    Set<InetAddress> sources = new HashSet<>();
    resolveSoon(peers).values().stream()
        .filter(address -> !address.isLoopbackAddress() && !isOwn(address))
        .forEach(address -> source(address).ifPresent(sources::add));
    return sources;
  }

  private static boolean isOwn(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false;
    }
  }

  /** Finds the source address for a peer by connecting a UDP socket, which sends no packet. */
  private static Optional<InetAddress> source(InetAddress peer) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(peer, DISCARD_PORT));
      return Optional.of(socket.getLocalAddress());
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("there is no route to {}: {}", peer, e.toString());
      return Optional.empty();
    }
  }
}
