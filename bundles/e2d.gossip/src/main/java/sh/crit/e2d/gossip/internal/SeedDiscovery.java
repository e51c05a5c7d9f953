package sh.crit.e2d.gossip.internal;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.PingData;
import org.jgroups.protocols.PingHeader;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.NameCache;
import org.jgroups.util.Responses;

/**
 * Finds the JGroups group by querying seed addresses, which may change at run time.
 *
 * <p>One seed is enough, and it need not be the coordinator: every response lists all members in
 * its sender's view, and those are queried as well. A member counts as having responded only when
 * it has sent its own entry. This ensures that the coordinator has been queried before it gets this
 * node's join request. Otherwise it would not know the address to reply to.
 */
final class SeedDiscovery extends Discovery {
  private static final short PROTOCOL_ID = 2080;

  static {
    ClassConfigurator.addProtocol(PROTOCOL_ID, SeedDiscovery.class);
  }

  private final Supplier<List<InetSocketAddress>> seeds;
  private final Runnable onListening;
  private volatile Optional<ProbeSenders> requests = Optional.empty();
  private volatile Optional<ProbeSenders> messages = Optional.empty();
  private volatile boolean open;
  private final Set<Address> askedThisRound = ConcurrentHashMap.newKeySet();

  /**
   * @param seeds supplies the resolved seed addresses, which may include this node's own
   * @param onListening called when {@link #send} begins to work, which is before this node is in
   *     any group; must return at once
   */
  SeedDiscovery(Supplier<List<InetSocketAddress>> seeds, Runnable onListening) {
    this.seeds = seeds;
    this.onListening = onListening;
    return_entire_cache = true;
  }

  @Override
  public void start() throws Exception {
    super.start();
    requests = Optional.of(senders());
    messages = Optional.of(senders());
  }

  /**
   * Creates separate senders, because a hanging seed must delay neither the other seeds nor the
   * threads of JGroups.
   */
  private ProbeSenders senders() {
    return new ProbeSenders(message -> down_prot.down(message), getTransport().getThreadFactory());
  }

  @Override
  public void stop() {
    open = false;
    super.stop();
    // The senders are absent if JGroups stops the protocol stack after a failed start.
    requests.ifPresent(ProbeSenders::close);
    messages.ifPresent(ProbeSenders::close);
  }

  @Override
  public boolean isDynamic() {
    return false;
  }

  @Override
  protected void findMembers(List<Address> members, boolean initial, Responses responses) {
    if (initial && !open) {
      open = true; // From this point on, the transport adds the group's name to each message.
      onListening.run();
    }
    askSeeds(initial);
  }

  /** Whether all seeds are in the view, which makes it unlikely that another group exists. */
  boolean isComplete() {
    View now = view;
    return now != null
        && now.getMembers().stream()
            .map(this::physical)
            .collect(Collectors.toSet())
            .containsAll(seeds.get().stream().map(IpAddress::new).toList());
  }

  private void askSeeds(boolean initial) {
    askedThisRound.clear();
    for (InetSocketAddress seed : seeds.get()) {
      ask(new IpAddress(seed), initial);
    }
  }

  /**
   * Queries the seeds again after a change. The responses are used if this node is still looking
   * for a group.
   */
  void seedsChanged() {
    if (open) {
      askSeeds(false);
    }
  }

  /**
   * Sends a message to an address, whether or not a node in the group's view is there. Returns at
   * once, and does nothing until this node has started to listen.
   */
  void send(InetSocketAddress to, byte[] bytes) {
    IpAddress address = new IpAddress(to);
    if (open && !address.equals(self())) {
      messages.ifPresent(senders -> senders.send(address, Group.unreliable(address, bytes)));
    }
  }

  /** Whether {@link #send} works. */
  boolean isOpen() {
    return open;
  }

  private PhysicalAddress self() {
    return physical(local_addr);
  }

  /** The address of a member; null if it is not known. */
  PhysicalAddress physical(Address member) {
    return (PhysicalAddress) down(new Event(Event.GET_PHYSICAL_ADDRESS, member));
  }

  @Override
  protected void handleDiscoveryResponse(PingData data, Address sender) {
    if (data == null || data.getAddress() == null || data.getAddress().equals(sender)) {
      super.handleDiscoveryResponse(data, sender);
      return;
    }
    addDiscoveryResponseToCaches(data.getAddress(), data.getLogicalName(), data.getPhysicalAddr());
    if (data.getPhysicalAddr() != null) {
      ask(data.getPhysicalAddr(), false);
    }
  }

  /** Queries an address at most once per round, on another thread because any address may hang. */
  private void ask(PhysicalAddress address, boolean initial) {
    PhysicalAddress self = self();
    if (address.equals(self) || !askedThisRound.add(address)) {
      return;
    }
    PingData data = new PingData(local_addr, false, NameCache.get(local_addr), self);
    PingHeader header =
        new PingHeader(PingHeader.GET_MBRS_REQ).clusterName(cluster_name).initialDiscovery(initial);
    Message request =
        new BytesMessage(address)
            .setFlag(Message.Flag.OOB, Message.Flag.DONT_BUNDLE)
            .setFlag(Message.TransientFlag.DONT_LOOPBACK)
            .putHeader(id, header)
            .setArray(marshal(data));
    requests.ifPresent(senders -> senders.send(address, request));
  }
}
