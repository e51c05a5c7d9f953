package sh.crit.e2d.config.internal.values;

import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.internal.values.InterfaceAddresses.Candidate;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.NodeAddress.Mismatch;

/**
 * Selects this node's address by comparing the machine's addresses with the discovered peers.
 *
 * <p>A node starts with a guessed address, because discovery providers run only inside the OSGi
 * framework. The selected address is saved, so later starts and commands need no discovery.
 */
public final class DiscoveredAddress {
  private static final Logger LOG = LoggerFactory.getLogger(DiscoveredAddress.class);

  private final LocalHostAddresses hosts = new LocalHostAddresses();
  private final LoadResult.Loaded loaded;
  private final NodeFiles files;
  private final Listener gossip;
  private final String current;

  public DiscoveredAddress(LoadResult.Loaded loaded) {
    this.loaded = loaded;
    this.files = new NodeFiles(loaded.configuration().dataDir());
    this.gossip = loaded.configuration().network().gossip();
    this.current = loaded.configuration().host();
  }

  /** Whether the address is a guess that discovery has not confirmed. */
  public boolean isProvisional() {
    return !isSaved(current) && !alternatives().isEmpty();
  }

  /** Returns the addresses that may still replace the guessed address of a new node. */
  public List<String> alternatives() {
    if (!loaded.isHostDetected() || hasData()) {
      return List.of();
    }
    return candidates().stream()
        .map(Candidate::text)
        .filter(each -> !each.equals(current) && listensAt(each))
        .toList();
  }

  /**
   * Selects and saves this node's address for these peers.
   *
   * @return the new address; empty if the current one remains
   */
  public Optional<String> select(List<HostPort> peers) throws IOException {
    if (!loaded.isHostDetected()) {
      // The key host is set, so delete the saved address. If host is unset later, a member must
      // keep the address that was configured, and not return to the saved one.
      Files.deleteIfExists(files.discoveredAddress());
      return Optional.empty();
    }
    List<Candidate> all = candidates();
    if (all.size() < 2) {
      return Optional.empty();
    }
    Set<InetAddress> sources = hosts.sources(literals(peers.stream()));
    List<String> named = AddressSelector.named(all, named(peers), sources);
    Optional<String> selected = hasData() ? forMember(named) : best(named);
    if (selected.isEmpty() && !hasData()) {
      selected = best(routed(all, sources));
    }
    if (selected.isPresent() && !isSaved(selected.get())) {
      DurableFile.replace(files.discoveredAddress(), selected.get() + "\n");
    }
    return selected.filter(address -> !address.equals(current));
  }

  /**
   * Returns this machine's addresses on the routes to the peers, for the case that the peer list
   * omits this node. Checking for deprecated addresses is slow, so it is done only if the address
   * would change.
   */
  private List<String> routed(List<Candidate> all, Set<InetAddress> sources)
      throws SocketException {
    List<String> routed = AddressSelector.routed(all, sources);
    return routed.isEmpty() || routed.contains(current)
        ? routed
        : AddressSelector.routed(InterfaceAddresses.listForChoice(), sources);
  }

  /**
   * Selects the address of a node that is already a member, and so should keep its address. If the
   * node had to start with another one, it returns to its own as soon as the machine has it again,
   * and otherwise takes an address that discovery lists.
   */
  private Optional<String> forMember(List<String> named) {
    Optional<String> saved = read(files.discoveredAddress());
    String own = saved.or(() -> read(files.address())).orElse(current);
    if (!own.equals(current) && hosts.discovered(own).isEmpty()) {
      return best(named);
    }
    return saved.or(() -> Stream.of(own, current).filter(named::contains).findFirst());
  }

  private Optional<String> best(List<String> addresses) {
    return addresses.contains(current)
        ? Optional.of(current)
        : addresses.stream().filter(this::listensAt).findFirst();
  }

  /**
   * Explains the mismatch if discovery lists this machine under an address that the node does not
   * advertise.
   */
  public Optional<Mismatch> mismatch(List<HostPort> peers) {
    Set<InetAddress> named = named(peers);
    return candidates().stream()
        .filter(each -> named.contains(each.address()))
        .map(Candidate::text)
        .filter(each -> !each.equals(gossip.advertised().host()))
        .findFirst()
        .map(this::mismatch);
  }

  private Mismatch mismatch(String named) {
    String advertised = gossip.advertised().host();
    return new Mismatch(
        "this node advertises %s%s, but discovery lists this machine as %s"
            .formatted(advertised, cause(named), named),
        "set %s to %s, or make discovery list %s"
            .formatted(listensAt(named) ? "host" : "listen.gossip", named, advertised));
  }

  private String cause(String named) {
    if (!listensAt(named)) {
      return " (from listen.gossip)";
    }
    if (!loaded.isHostDetected()) {
      return " (from host)";
    }
    return hasData() ? " (kept because it has data)" : "";
  }

  /**
   * Returns the discovered addresses that may be this node's. A peer with another port is another
   * node, even on this machine.
   */
  private Set<InetAddress> named(List<HostPort> peers) {
    return hosts.named(literals(peers.stream().filter(peer -> peer.port() == gossip.port())));
  }

  /**
   * Returns the peers' IP addresses. Host names are skipped, because discovery has already resolved
   * all names except those that nodes advertise and those that failed to resolve.
   */
  private static List<String> literals(Stream<HostPort> peers) {
    return peers.map(HostPort::host).filter(Address::isLiteral).toList();
  }

  private boolean listensAt(String address) {
    return Address.isUnspecified(gossip.bindHost())
        || hosts.resolve(gossip.bindHost()).equals(hosts.resolve(address));
  }

  /**
   * Whether this node is an etcd member. It still counts as one during a restore, and if its files
   * were deleted while etcd was running.
   */
  public boolean hasData() {
    return !Files.notExists(files.member()) || Files.exists(files.address());
  }

  private boolean isSaved(String address) {
    return read(files.discoveredAddress()).filter(address::equals).isPresent();
  }

  private static List<Candidate> candidates() {
    try {
      return InterfaceAddresses.list();
    } catch (SocketException e) {
      LOG.debug("cannot list the network interfaces", e);
      return List.of();
    }
  }

  static Optional<String> read(Path file) {
    try {
      return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
    } catch (IOException e) {
      LOG.debug("cannot read {}", file, e);
      return Optional.empty();
    }
  }
}
