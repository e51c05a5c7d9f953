package sh.crit.e2d.gossip.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.gossip.internal.link.MismatchedPeers;
import sh.crit.e2d.gossip.internal.link.TlsProbe;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.PeerCertificates;
import sh.crit.e2d.internal.gossip.Questions;

/**
 * Runs gossip for one node. It sends the node's published state at every change, at intervals, and
 * when another node joins. It also keeps the latest state of each peer.
 *
 * <p>Sending, joining the group and resolving host names each have their own thread. Messages
 * arrive on JGroups' threads.
 */
final class GossipNode implements Gossip, PeerCertificates, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GossipNode.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final LinkPolicy policy;
  private final HostPort bind;
  private final boolean onLoopback;
  private final PeerSightings sightings;
  private final MismatchedPeers mismatches;
  private final GroupJoiner membership;
  private final Throttle throttle;
  private final Announcer announcer;
  private final RequestReply requestReply;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile String obstacle = "";

  /**
   * @param clock nanoseconds of e2d's monotonic clock
   */
  GossipNode(GossipSettings settings, GossipCredentials credentials, LongSupplier clock) {
    this(settings, credentials, clock, INTERVAL);
  }

  /**
   * @param interval how often the state is sent even if it has not changed
   */
  GossipNode(
      GossipSettings settings,
      GossipCredentials credentials,
      LongSupplier clock,
      Duration interval) {
    this.policy = new LinkPolicy(settings, credentials, clock);
    this.bind = settings.bind();
    this.onLoopback = settings.isOnLoopback();
    this.sightings = new PeerSightings(clock);
    this.mismatches = new MismatchedPeers(clock);
    this.throttle = new Throttle(clock, Duration.ofMinutes(1));
    if (!policy.isSecured() && !onLoopback) {
      LOG.warn(
          "gossip is NOT SECURED: anyone who can reach {} can read and forge messages; {}",
          settings.bind(),
          settings.plaintext() ? "remove tls.allowPlaintext" : "set tls.caKey or tls.peerCert");
    }
    this.membership =
        new GroupJoiner(settings, policy, this::knownPeers, mismatches, new Receiver());
    this.announcer = new Announcer(clock, membership, sightings, policy::peerName);
    this.requestReply = new RequestReply(policy::isSecured, clock, new GroupTransport(membership));
    announcer.start(interval, this::expire);
    membership.start();
  }

  @Override
  public void publish(NodeInfo info) {
    announcer.publish(info);
  }

  @Override
  public void seeds(List<HostPort> addresses) {
    membership.seeds(addresses);
  }

  @Override
  public Optional<NodeInfo> published() {
    return announcer.self();
  }

  @Override
  public List<HostPort> currentSeeds() {
    return membership.currentSeeds();
  }

  @Override
  public List<PeerSighting> sightings() {
    return sightings.list();
  }

  @Override
  public State state() {
    boolean alone = membership.group().map(Group::size).orElse(0) < 2;
    String problem =
        Stream.of(
                membership.problem(),
                announcer.problem(),
                policy.problem(),
                obstacle,
                mismatches.problem(alone),
                alone ? membership.unresolved() : "")
            .filter(each -> !each.isEmpty())
            .findFirst()
            .orElse("");
    return new State(membership.listening().isPresent(), policy.isSecured(), problem);
  }

  @Override
  public boolean isOnLoopback() {
    return onLoopback;
  }

  @Override
  public Subscription onChange(Runnable listener) {
    listeners.add(listener);
    AtomicBoolean open = new AtomicBoolean(true);
    return () -> {
      // Closing a subscription twice must not remove another one with the same listener.
      if (open.compareAndSet(true, false)) {
        listeners.remove(listener);
      }
    };
  }

  @Override
  public CommonNames commonNames() {
    Map<String, String> names = sightings.peerNames();
    return new CommonNames(
        names,
        published().filter(self -> names.size() + 1 >= self.requiredClusterSize()).isPresent()
            && sightings.list().stream()
                .map(seen -> seen.info().peerUrl())
                .allMatch(names::containsKey));
  }

  /** Whether a node that this one has called recently could be reached only without TLS. */
  boolean hasPlainPeer() {
    return mismatches.hasPlainPeer();
  }

  /** Accepts plain connections although this node has a peer certificate. */
  void admitPlain() {
    policy.admitPlain();
  }

  /** Closes all plain connections, and accepts no more. */
  void refusePlain() {
    obstacle = "";
    policy.refusePlain(() -> {
      membership.listening().ifPresent(group -> group.links().closeUnfit());
      // A secured node trusts restore commands. Its real peers repeat theirs within seconds.
      sightings.forget(node -> node.rewind().isPresent());
    });
  }

  /** Whether this node and each of these nodes accept each other's peer certificate. */
  boolean speaksTlsWith(List<NodeInfo> nodes) {
    // Calling a node without TLS would only make it warn.
    if (!nodes.stream().map(NodeInfo::peerUrl).allMatch(sightings.peerNames()::containsKey)) {
      obstacle = "";
      return false;
    }
    obstacle = nodes.stream().flatMap(node -> obstacle(node).stream()).findFirst().orElse("");
    return obstacle.isEmpty();
  }

  private Optional<String> obstacle(NodeInfo node) {
    try {
      InetAddress source = GroupJoiner.resolve(bind).getAddress();
      return TlsProbe.obstacle(
          policy.identity().orElseThrow(), source, GroupJoiner.resolve(node.gossip()));
    } catch (UnknownHostException e) {
      return Optional.of("cannot resolve " + e.getMessage());
    }
  }

  Questions questions() {
    return requestReply;
  }

  /** Leaves the group and stops every thread. */
  @Override
  public void close() {
    listeners.clear();
    requestReply.close();
    announcer.close();
    membership.close();
  }

  private List<HostPort> knownPeers() {
    return sightings.list().stream().map(sighting -> sighting.info().gossip()).toList();
  }

  private void expire() {
    if (sightings.expire()) {
      notifyListeners();
    }
  }

  private void notifyListeners() {
    for (Runnable listener : listeners) {
      try {
        listener.run();
      } catch (RuntimeException e) {
        LOG.error("a gossip listener failed", e);
      }
    }
  }

  private void warn(String kind, String message) {
    if (throttle.permits(kind)) {
      LOG.warn("{}", message);
    }
  }

  /** Sends requests and replies through the JGroups group that this node is currently in. */
  private record GroupTransport(GroupJoiner membership) implements RequestReply.Transport {
    @Override
    public boolean reaches(Group.Peer peer) {
      return membership.group().filter(group -> group.isInView(peer)).isPresent();
    }

    @Override
    public void send(Group.Peer peer, byte[] bytes) throws IOException {
      // Use the group as soon as this node listens: a request may arrive while it is still joining,
      // and the reply must not be lost.
      Optional<Group> group = membership.listening();
      if (group.isEmpty()) {
        throw new IOException("this node is not in the gossip group");
      }
      group.get().sendReliably(peer, bytes);
    }
  }

  /** Handles the group's messages and events. Called on JGroups' threads. */
  private final class Receiver implements Group.Listener {
    private final RepeatedStates read = new RepeatedStates();

    @Override
    public void received(Group.Peer from, byte[] bytes, int offset, int length) {
      try {
        if (PeerMessage.matches(bytes, offset, length)) {
          requestReply.received(from, PeerMessage.decode(bytes, offset, length));
          return;
        }
        GossipMessage message = read.decode(bytes, offset, length);
        if (!isOwn(message.node())) {
          take(from, message);
        }
      } catch (IOException e) {
        warn("message", "a gossip message was dropped: " + e.getMessage());
      }
    }

    private void take(Group.Peer from, GossipMessage message) {
      PeerSightings.Effect effect = sightings.update(message);
      if (effect != PeerSightings.Effect.STALE) {
        requestReply.received(from, message);
      }
      if (effect == PeerSightings.Effect.NEW) {
        // Send this node's state directly, because the new peer may not be in the JGroups view yet,
        // and should not have to wait for the next periodic message.
        announcer.announceTo(from);
        membership.peersChanged();
      }
      if (effect == PeerSightings.Effect.NEW || effect == PeerSightings.Effect.CHANGED) {
        LOG.debug("received {}", message.node());
        notifyListeners();
      }
    }

    @Override
    public void viewChanged() {
      announcer.viewChanged();
      requestReply.viewChanged();
    }

    @Override
    public void listening() {
      announcer.listening();
    }

    @Override
    public void addressesChanged() {
      announcer.addressesChanged();
    }

    private boolean isOwn(NodeInfo info) {
      return announcer.self().filter(own -> own.instance().equals(info.instance())).isPresent();
    }
  }
}
