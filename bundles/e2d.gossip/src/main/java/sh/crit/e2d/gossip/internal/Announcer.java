package sh.crit.e2d.gossip.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Sends this node's state to the JGroups group, and directly to nodes that may not have joined it
 * yet. A single background thread sends, so all methods return immediately.
 */
final class Announcer {
  private static final Logger LOG = LoggerFactory.getLogger(Announcer.class);

  /**
   * How long after a node has joined the state is sent again, because it may drop the first copy.
   */
  private static final Duration REPEAT = Duration.ofMillis(80);

  /**
   * How often the state is resent to nodes outside the group. A message may be lost when two nodes
   * connect to each other at the same time.
   */
  private static final Duration UNJOINED_INTERVAL = Duration.ofMillis(250);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final LongSupplier clock;
  private final GroupJoiner membership;
  private final PeerSightings sightings;
  private final Supplier<Optional<String>> peerName;
  private final UnjoinedPeers unjoinedPeers;
  private final Worker worker = new Worker("e2d-gossip-send", "the gossip sender", Loop.BRIEF);
  private final RepeatedStates written = new RepeatedStates();
  private final AtomicBoolean pending = new AtomicBoolean();
  private volatile Optional<NodeInfo> self = Optional.empty();
  private volatile String problem = "";
  private long lastSequence = Long.MIN_VALUE;
  private boolean repeating;

  /**
   * @param clock nanoseconds of e2d's monotonic clock
   */
  Announcer(
      LongSupplier clock,
      GroupJoiner membership,
      PeerSightings sightings,
      Supplier<Optional<String>> peerName) {
    this.peerName = peerName;
    this.clock = clock;
    this.membership = membership;
    this.sightings = sightings;
    this.unjoinedPeers = new UnjoinedPeers(clock);
  }

  /**
   * @param interval how often the state is sent even if it has not changed; doubled while the node
   *     is a running etcd member
   * @param afterwards runs after each periodic send
   */
  void start(Duration interval, Runnable afterwards) {
    worker.runEvery(
        () -> isRunning() ? interval.multipliedBy(2) : interval,
        () -> {
          sendToAll();
          afterwards.run();
        });
  }

  private boolean isRunning() {
    return self.filter(info -> info.status() == NodeStatus.RUNNING).isPresent();
  }

  void publish(NodeInfo info) {
    if (!self.equals(Optional.of(info))) {
      self = Optional.of(info);
      announceSoon();
    }
  }

  Optional<NodeInfo> self() {
    return self;
  }

  /** Returns why the state cannot be sent, in one line; empty if there is no problem. */
  String problem() {
    return problem;
  }

  void announceSoon() {
    if (pending.compareAndSet(false, true)) {
      worker.run(this::sendToAll);
    }
  }

  void viewChanged() {
    announceSoon();
    worker.runIn(REPEAT, this::sendToAll);
  }

  /** Called when this node starts listening. */
  void listening() {
    worker.run(() -> {
      unjoinedPeers.reset();
      sendToUnjoined();
    });
  }

  /** Called when new addresses have become known. */
  void addressesChanged() {
    worker.run(this::sendToUnjoined);
  }

  /** Sends the state to one peer, which may not be in the JGroups view. */
  void announceTo(Group.Peer peer) {
    worker.run(() ->
        membership
            .group()
            .ifPresent(group -> message().ifPresent(bytes -> send(group, peer, bytes))));
  }

  void close() {
    worker.close(STOP_TIMEOUT);
  }

  private void sendToAll() {
    pending.set(false);
    send(membership.group().filter(group -> group.size() > 1));
  }

  private void sendToUnjoined() {
    send(Optional.empty());
  }

  private void repeatToUnjoined() {
    repeating = false;
    sendToUnjoined();
  }

  /**
   * Sends the state to the group, if given, and to the nodes that have not joined it. Encodes no
   * message if there is no recipient.
   */
  private void send(Optional<Group> joined) {
    Optional<Group> listening = membership.listening();
    List<InetSocketAddress> apart = listening.isPresent() ? unjoined() : List.of();
    if (joined.isEmpty() && apart.isEmpty()) {
      return;
    }
    if (!apart.isEmpty() && !repeating) {
      repeating = true;
      worker.runIn(UNJOINED_INTERVAL, this::repeatToUnjoined);
    }
    Optional<byte[]> message = message();
    if (message.isPresent()) {
      apart.forEach(to -> listening.get().sendTo(to, message.get()));
      joined.ifPresent(group -> send(group, Group.ALL, message.get()));
    }
  }

  /**
   * Returns the addresses to send to individually. Omits the nodes in the JGroups view, which
   * receive the group's messages.
   */
  private List<InetSocketAddress> unjoined() {
    Set<InetSocketAddress> known = new HashSet<>(membership.addresses());
    List<InetSocketAddress> selected = unjoinedPeers.select(known, active());
    if (selected.isEmpty()) {
      return selected;
    }
    Set<InetSocketAddress> inView = membership.group().map(Group::addressesInView).orElse(Set.of());
    return selected.stream().filter(address -> !inView.contains(address)).toList();
  }

  private Set<InetSocketAddress> active() {
    long now = clock.getAsLong();
    Set<InetSocketAddress> active = new HashSet<>();
    sightings.list().stream()
        .filter(sighting -> now - sighting.lastSeenNanos() < UnjoinedPeers.PERIOD.toNanos())
        .forEach(sighting -> membership.address(sighting.info().gossip()).ifPresent(active::add));
    return active;
  }

  private void send(Group group, Group.Peer to, byte[] message) {
    try {
      group.send(to, message);
    } catch (IOException e) {
      LOG.debug("the state of this node could not be sent: {}", e.toString());
    }
  }

  /**
   * Encodes this node's state; empty if none was published yet, or if it is too large. Runs on the
   * worker only.
   */
  private Optional<byte[]> message() {
    Optional<NodeInfo> info = self;
    if (info.isEmpty()) {
      return Optional.empty();
    }
    // Base the sequence number on the clock, so that it keeps growing if this OSGi bundle restarts.
    // The node's instance ID stays the same then, so peers would ignore lower numbers.
    lastSequence = Math.max(lastSequence + 1, clock.getAsLong());
    byte[] message =
        written.encode(
            new GossipMessage(GossipMessage.SCHEMA, lastSequence, info.get(), peerName.get()));
    if (message.length > GossipMessage.MAX_BYTES) {
      String before = problem;
      problem =
          "this node's state has "
              + message.length
              + " bytes, more than peers accept; it is not sent";
      if (before.isEmpty()) {
        LOG.warn("{}", problem);
      }
      return Optional.empty();
    }
    problem = "";
    return Optional.of(message);
  }
}
