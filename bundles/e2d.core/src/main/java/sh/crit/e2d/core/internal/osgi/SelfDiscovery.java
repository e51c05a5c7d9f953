package sh.crit.e2d.core.internal.osgi;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.brain.SuccessorSigns.Occupant;
import sh.crit.e2d.core.internal.engine.discovery.Discovery;
import sh.crit.e2d.core.internal.engine.discovery.Platform;
import sh.crit.e2d.internal.node.DiscoveryView;
import sh.crit.e2d.internal.node.NodeAddress;
import sh.crit.e2d.internal.node.NodeAddress.Mismatch;
import sh.crit.e2d.spi.discovery.PartialAnswer;

/**
 * Wraps discovery, and selects this node's address from each answer before returning that answer.
 * Reports a mismatch if discovery still lists the node under an address that the node does not use.
 * Thread-safe.
 */
final class SelfDiscovery implements Discovery {
  private static final Logger LOG = LoggerFactory.getLogger(SelfDiscovery.class);

  private final Discovery discovery;
  private final Supplier<Optional<NodeAddress>> address;
  private final Supplier<List<HostPort>> advertised;

  /** The addresses in the last complete answer from discovery. */
  private volatile List<HostPort> named = List.of();

  private volatile Optional<Mismatch> mismatch = Optional.empty();

  /**
   * @param advertised the gossip address of this node, followed by those of the other nodes
   */
  SelfDiscovery(
      Discovery discovery,
      Supplier<Optional<NodeAddress>> address,
      Supplier<List<HostPort>> advertised) {
    this.discovery = discovery;
    this.address = address;
    this.advertised = advertised;
  }

  @Override
  public List<HostPort> ask() throws E2dException {
    try {
      named = discovery.ask();
    } catch (E2dException e) {
      follow(knownDespite(e));
      throw e;
    }
    follow(named);
    mismatch = mismatch(named);
    return named;
  }

  /**
   * Confirms this node's address against the discovered peers. If discovery fails, the network
   * route to the other nodes determines the address, so that this node can still join.
   */
  @Override
  public void confirmAddress() throws E2dException {
    List<HostPort> peers = named;
    if (peers.isEmpty() && address.get().filter(NodeAddress::isProvisional).isPresent()) {
      try {
        peers = discovery.ask();
      } catch (E2dException e) {
        LOG.debug("joining without a complete answer of discovery", e);
        peers = knownDespite(e);
      }
      peers = Stream.concat(peers.stream(), advertised.get().stream().skip(1)).toList();
    }
    follow(peers);
  }

  private List<HostPort> knownDespite(E2dException failure) {
    List<HostPort> partial = PartialAnswer.of(failure).peers();
    return partial.isEmpty()
        ? named
        : Stream.concat(named.stream(), new AddressForms(advertised.get()).of(partial).stream())
            .toList();
  }

  private void follow(List<HostPort> peers) throws E2dException {
    Optional<NodeAddress> service = address.get();
    if (service.isPresent()) {
      service.get().follow(peers);
    }
  }

  private Optional<Mismatch> mismatch(List<HostPort> peers) {
    List<HostPort> nodes = advertised.get();
    List<HostPort> unclaimed = peers.stream().filter(peer -> !nodes.contains(peer)).toList();
    return peers.contains(nodes.get(0)) || unclaimed.isEmpty()
        ? Optional.empty()
        : address.get().flatMap(service -> service.mismatch(unclaimed));
  }

  Stream<String> warnings() {
    return mismatch.stream().map(SelfDiscovery::line);
  }

  Stream<Finding> findings(String node) {
    return mismatch.stream()
        .map(found -> new Finding(node, "address", Result.WARNING, found.detail(), found.remedy()));
  }

  /**
   * Adds this node to the view's {@code leftOut} list if discovery lists the node under an address
   * that it does not use.
   */
  DiscoveryView explained(DiscoveryView view) {
    List<HostPort> peers = view.peers().stream().map(peer -> HostPort.parse(peer, 0)).toList();
    List<String> leftOut =
        Stream.concat(mismatch(peers).stream().map(SelfDiscovery::line), view.leftOut().stream())
            .toList();
    return new DiscoveryView(
        view.type(), view.matches(), view.peers(), leftOut, view.problem(), view.tookMillis());
  }

  private static String line(Mismatch found) {
    return found.detail() + "; " + found.remedy();
  }

  @Override
  public Occupant probe(HostPort gossip, int peerPort) {
    return discovery.probe(gossip, peerPort);
  }

  @Override
  public Optional<Platform> platform() {
    return discovery.platform();
  }
}
