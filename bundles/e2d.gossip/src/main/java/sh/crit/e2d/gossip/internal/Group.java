package sh.crit.e2d.gossip.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.logging.LogFactory;
import org.jgroups.stack.IpAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.gossip.internal.link.LinkFactory;
import sh.crit.e2d.gossip.internal.link.MismatchedPeers;
import sh.crit.e2d.gossip.internal.link.Security;

/**
 * This node's membership in the cluster's JGroups group, from {@link #join} to {@link #close}.
 * JGroups' view, its list of the group's members, is used only to reach peers, never to decide
 * whether a peer has failed.
 */
final class Group implements AutoCloseable {
  /**
   * The group name. An incompatible later version needs another name. The cluster token is not part
   * of it, because nodes with different tokens must see each other to report the mismatch.
   */
  private static final String NAME = "e2d-gossip-1";

  static {
    LogFactory.setCustomLogFactory(QuietLog.factory());
    JavaObjects.refuse();
  }

  private static final Logger LOGGER = LoggerFactory.getLogger(Group.class);
  private static final long CLOSE_MILLIS = 3_000;

  private final JChannel channel;
  private final SeedDiscovery discovery;
  private final Merger merger;

  private Group(JChannel channel, SeedDiscovery discovery, Merger merger) {
    this.channel = channel;
    this.discovery = discovery;
    this.merger = merger;
  }

  /** Addresses all peers in the current JGroups view. */
  static final Peer ALL = new Peer(null);

  /**
   * The receiver or sender of a message, which need not be in the JGroups view.
   *
   * @param address the JGroups address; null for all peers in the view
   */
  record Peer(Address address) {}

  /** Receives the group's messages and events. Called on JGroups' threads. */
  interface Listener {
    /** Called with a peer's message. The bytes are valid only during the call. */
    void received(Peer from, byte[] bytes, int offset, int length);

    /** Called when a node has joined or left the group. */
    void viewChanged();

    /** Called once this node can send to addresses, before it has joined a group. */
    void listening();

    /** Called when new addresses have become known. */
    void addressesChanged();
  }

  /**
   * Where and how to join the group.
   *
   * @param bind where to listen
   * @param advertised the address that peers connect to
   * @param security secures the connections
   * @param seeds supplies the addresses at which to look for peers; called for each search
   * @param mismatches records peers whose security settings do not match this node's
   */
  record Config(
      InetSocketAddress bind,
      InetSocketAddress advertised,
      Security security,
      Supplier<List<InetSocketAddress>> seeds,
      MismatchedPeers mismatches) {
    Optional<InetAddress> source() {
      return Optional.of(bind.getAddress()).filter(address -> !address.isAnyLocalAddress());
    }
  }

  /**
   * Creates the JGroups channel without connecting it; call {@link #join} next.
   *
   * @throws Exception if JGroups fails; nothing is left open
   */
  static Group prepare(Config config, Listener listener) throws Exception {
    SeedDiscovery discovery = new SeedDiscovery(config.seeds(), listener::listening);
    Merger merger = new Merger();
    JChannel channel = new JChannel(ProtocolStacks.of(config, discovery, merger));
    DirectDelivery.install(channel.getProtocolStack().getTransport());
    channel.name(config.advertised().toString());
    channel.setDiscardOwnMessages(true);
    channel.setReceiver(new MessageReceiver(listener));
    return new Group(channel, discovery, merger);
  }

  /**
   * Starts listening, and joins the peers that it finds or forms a group of one. This takes well
   * below a second unless peers hang. {@link #sendTo} already works in the meantime.
   *
   * @throws Exception if JGroups fails; nothing is left open
   */
  void join() throws Exception {
    try {
      channel.connect(NAME);
    } catch (Exception e) {
      channel.close();
      throw e;
    }
  }

  /** Queries the seeds immediately, because they have changed. */
  void seedsChanged() {
    discovery.seedsChanged();
    checkComplete();
  }

  /** Slows down the search for other groups to merge with, while all seeds are in this group. */
  void checkComplete() {
    merger.rest(discovery.isComplete());
  }

  /**
   * Sends asynchronously to an address at which a node may be, whether or not it is in the view.
   * Reports no failure.
   */
  void sendTo(InetSocketAddress address, byte[] bytes) {
    discovery.send(address, bytes);
  }

  /** Returns the addresses of all nodes in the JGroups view. */
  Set<InetSocketAddress> addressesInView() {
    View view = channel.getView();
    Set<InetSocketAddress> addresses = new HashSet<>();
    for (Address member : view == null ? List.<Address>of() : view.getMembers()) {
      if (discovery.physical(member) instanceof IpAddress address) {
        addresses.add(new InetSocketAddress(address.getIpAddress(), address.getPort()));
      }
    }
    return addresses;
  }

  /** Whether this node listens and {@link #sendTo} works, also while it is still joining. */
  boolean isListening() {
    return discovery.isOpen();
  }

  boolean isConnected() {
    return channel.isConnected();
  }

  int size() {
    View view = channel.getView();
    return view == null ? 0 : view.size();
  }

  /**
   * Sends to one peer, or to all in the view. A lost message is not retransmitted, because the next
   * one supersedes it.
   *
   * @throws IOException if the channel is closed or broken
   */
  void send(Peer to, byte[] bytes) throws IOException {
    try {
      channel.send(unreliable(to.address(), bytes));
    } catch (Exception e) {
      throw new IOException(e.toString(), e);
    }
  }

  /** Whether a peer is in the current JGroups view. */
  boolean isInView(Peer peer) {
    View view = channel.getView();
    return view != null && view.containsMember(peer.address());
  }

  /**
   * Sends to a peer in the view, and retransmits until the message arrives. The peer receives it
   * only once.
   *
   * @throws IOException if the channel is closed or broken
   */
  void sendReliably(Peer to, byte[] bytes) throws IOException {
    try {
      channel.send(
          new BytesMessage(to.address(), bytes)
              .setFlag(Message.Flag.OOB, Message.Flag.DONT_BUNDLE, Message.Flag.NO_FC));
    } catch (Exception e) {
      throw new IOException(e.toString(), e);
    }
  }

  /** Returns a message that JGroups sends without delay, ordering or retransmission. */
  static Message unreliable(Address to, byte[] bytes) {
    return new BytesMessage(to, bytes)
        .setFlag(
            Message.Flag.OOB,
            Message.Flag.DONT_BUNDLE,
            Message.Flag.NO_FC,
            Message.Flag.NO_RELIABILITY)
        .setFlag(Message.TransientFlag.DONT_LOOPBACK);
  }

  /** Leaves the group and releases everything, within seconds. */
  @Override
  public void close() {
    Thread closing = new Thread(channel::close, "e2d-gossip-close");
    closing.setDaemon(true);
    closing.start();
    try {
      closing.join(CLOSE_MILLIS);
      if (closing.isAlive()) {
        // The channel is stuck, so close its connections. If this machine has lost its IP address,
        // a write blocks until TCP gives up.
        links().closeConnections();
        closing.join(CLOSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      LOGGER.debug("cannot close a connection", e);
    }
  }

  LinkFactory links() {
    return (LinkFactory) channel.getProtocolStack().getTransport().getSocketFactory();
  }

  private record MessageReceiver(Listener listener) implements Receiver {
    @Override
    public void receive(Message message) {
      if (message.hasArray()) {
        listener.received(
            new Peer(message.getSrc()),
            message.getArray(),
            message.getOffset(),
            message.getLength());
      }
    }

    @Override
    public void viewAccepted(View view) {
      listener.viewChanged();
    }
  }
}
