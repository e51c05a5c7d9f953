package sh.crit.e2d.gossip.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.gossip.internal.PeerMessage.Kind;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;

/**
 * Sends requests and replies between the nodes of a JGroups group.
 *
 * <p>The messages use the gossip connections, so that no other port needs certificates. The JGroups
 * dispatcher is unsuitable, because it uses Java serialization.
 */
final class RequestReply implements Questions, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RequestReply.class);

  private final Transport transport;
  private final Responders responders;
  private final AtomicLong lastId;
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();

  /** Routes to the most recently active peers, by instance ID. Synchronize on the map to use it. */
  private final Map<String, Route> routes =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Route> eldest) {
          return size() > PeerSightings.LIMIT;
        }
      };

  private record Pending(Group.Peer peer, CompletableFuture<Reply> reply) {}

  /** How a peer is reached, and the last message that was received from it. */
  private record Route(Group.Peer peer, GossipMessage last) {}

  /** Carries requests and replies. */
  interface Transport {
    /** Whether a peer is in the group's current view. */
    boolean reaches(Group.Peer peer);

    /**
     * Sends to a peer in the group's view, which receives the message once.
     *
     * @throws IOException if this node is in no group
     */
    void send(Group.Peer peer, byte[] bytes) throws IOException;
  }

  /**
   * @param secured whether every peer has proven that it belongs to the cluster
   * @param clock the clock, in nanoseconds, that numbers this node's gossip messages
   */
  RequestReply(BooleanSupplier secured, LongSupplier clock, Transport transport) {
    this.transport = transport;
    this.responders = new Responders(secured, clock);
    this.lastId = new AtomicLong(clock.getAsLong());
  }

  /** Records a peer's gossip message. From then on, requests can be sent to that peer. */
  void received(Group.Peer from, GossipMessage message) {
    synchronized (routes) {
      routes.put(message.node().instance(), new Route(from, message));
    }
  }

  /** Handles a request or a reply from a peer. */
  void received(Group.Peer from, PeerMessage message) {
    if (message.kind() == Kind.QUESTION) {
      responders.take(message, () -> node(from), reply -> reply(from, message.id(), reply));
      return;
    }
    Pending question = pending.get(message.id());
    if (question != null && question.peer().equals(from)) {
      question
          .reply()
          .complete(new Reply(outcome(message.kind()), message.text(), message.bytes()));
    }
  }

  private Optional<NodeInfo> node(Group.Peer peer) {
    synchronized (routes) {
      return routes.values().stream()
          .filter(route -> route.peer().equals(peer))
          .map(route -> route.last().node())
          .reduce((earlier, later) -> later);
    }
  }

  private static Outcome outcome(Kind kind) {
    return switch (kind) {
      case ANSWERED -> Outcome.ANSWERED;
      case REFUSED -> Outcome.REFUSED;
      case UNKNOWN, QUESTION -> Outcome.UNKNOWN;
    };
  }

  private void reply(Group.Peer to, long id, Reply reply) {
    Kind kind =
        switch (reply.outcome()) {
          case ANSWERED -> Kind.ANSWERED;
          case REFUSED, SILENT -> Kind.REFUSED;
          case UNKNOWN -> Kind.UNKNOWN;
        };
    try {
      transport.send(to, new PeerMessage(kind, id, 0, "", reply.text(), reply.bytes()).encode());
    } catch (IOException e) {
      LOG.debug("a reply could not be sent: {}", e.toString());
    }
  }

  @Override
  public CompletableFuture<Reply> ask(NodeInfo peer, String topic, String text, Duration timeout) {
    Route route;
    synchronized (routes) {
      route = routes.get(peer.instance());
    }
    if (route == null || !transport.reaches(route.peer())) {
      return CompletableFuture.completedFuture(Reply.of(Outcome.SILENT, "is unreachable"));
    }
    if (!PeerMessage.fits(text)) {
      throw new IllegalArgumentException("a request of more than " + MAX_BYTES + " bytes");
    }
    return send(route, topic, text, timeout);
  }

  private CompletableFuture<Reply> send(Route to, String topic, String text, Duration timeout) {
    long id = lastId.incrementAndGet();
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    pending.put(id, new Pending(to.peer(), reply));
    var _ = reply.whenComplete((value, failure) -> pending.remove(id));
    PeerMessage question =
        new PeerMessage(
            Kind.QUESTION, id, to.last().sequence(), topic, text, ByteBuffer.allocate(0));
    try {
      transport.send(to.peer(), question.encode());
    } catch (IOException e) {
      reply.complete(Reply.of(Outcome.SILENT, "is unreachable: " + e.getMessage()));
    }
    String late = "has not answered within " + timeout.toSeconds() + " s";
    return reply.completeOnTimeout(
        Reply.of(Outcome.SILENT, late), timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Fails the pending requests to peers that have left the group, because those will never answer.
   */
  void viewChanged() {
    for (Pending question : pending.values()) {
      if (!transport.reaches(question.peer())) {
        question.reply().complete(Reply.of(Outcome.SILENT, "left the group without answering"));
      }
    }
  }

  @Override
  public Gossip.Subscription answer(String topic, Asker asker, Responder responder) {
    return responders.add(topic, asker, responder, false);
  }

  @Override
  public Gossip.Subscription answerInTurn(String topic, Asker asker, Responder responder) {
    return responders.add(topic, asker, responder, true);
  }

  @Override
  public Gossip.Subscription answerWithBytes(String topic, Asker asker, BytesResponder responder) {
    return responders.add(topic, asker, responder);
  }

  @Override
  public void close() {
    responders.close();
    for (Pending question : pending.values()) {
      question.reply().complete(Reply.of(Outcome.SILENT, "was asked by a node that is stopping"));
    }
  }
}
