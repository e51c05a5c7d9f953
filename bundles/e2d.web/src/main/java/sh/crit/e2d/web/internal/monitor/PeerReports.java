package sh.crit.e2d.web.internal.monitor;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.web.internal.history.TimelineEvent;

/**
 * Exchanges status reports and timeline events with the other nodes, over the gossip connections.
 * Nodes answer from memory, so this puts no load on etcd. An unanswered request also reveals a dead
 * node sooner than missing gossip does. Polled by one thread.
 */
final class PeerReports implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerReports.class);
  private static final String TOPIC = "report";
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** How long after its last gossip a node counts as present, as in the core bundle. */
  private static final long PRESENCE = Duration.ofSeconds(6).toNanos();

  /** How long a node may leave a request unanswered before it counts as unreachable. */
  private static final long SILENCE_TIMEOUT_NANOS = Duration.ofMillis(1100).toNanos();

  private static final int EVENTS_KEPT = 100;
  private static final int EVENTS_AT_ONCE = 4;

  private final Sources sources;
  private final Executor calls;
  private final Consumer<TimelineEvent> events;
  private final LongSupplier nanos;
  private final Map<String, Contact> byInstance = new ConcurrentHashMap<>();
  private final String run = UUID.randomUUID().toString();
  private final Deque<TimelineEvent> outbox = new ArrayDeque<>();
  private long shared;
  private volatile NodeReport own = NodeReport.NONE;
  private Optional<Questions> served = Optional.empty();
  private Gossip.Subscription subscription = () -> {};

  /**
   * Another node as this one knows it.
   *
   * @param heard whether its e2d process is alive, as far as this node can tell
   */
  record Peer(NodeInfo info, boolean heard, NodeReport report) {}

  /**
   * A request for events: the number of the next event that the requesting node needs, and the ID
   * of the monitor run that the number refers to.
   */
  private record Cursor(String run, long next) {}

  /** The response to a request. */
  private record Batch(NodeReport report, List<TimelineEvent> events, Cursor cursor) {}

  private static final class Contact {
    volatile NodeReport report = NodeReport.NONE;
    volatile Cursor cursor = new Cursor("", 0);
    volatile boolean asking;
    volatile boolean hasMore;

    /** When the oldest unanswered request was sent. */
    volatile OptionalLong unanswered = OptionalLong.empty();
  }

  /**
   * @param events receives the events of other nodes, on any thread
   * @param nanos the monotonic clock with which gossip records when it last saw a node
   */
  PeerReports(Sources sources, Executor calls, Consumer<TimelineEvent> events, LongSupplier nanos) {
    this.sources = sources;
    this.calls = calls;
    this.events = events;
    this.nanos = nanos;
  }

  /** Sets the report that other nodes receive. */
  void offer(NodeReport report) {
    own = report;
    Optional<Questions> now = sources.questions();
    if (!now.equals(served)) {
      subscription.close();
      served = now;
      subscription =
          now.map(q -> q.answerInTurn(TOPIC, Questions.Asker.ANYBODY, this::answer))
              .orElse(() -> {});
    }
  }

  /** Queues an event of this node, so that the other nodes can fetch it. */
  synchronized void share(TimelineEvent event) {
    outbox.addLast(event);
    shared++;
    if (outbox.size() > EVENTS_KEPT) {
      outbox.removeFirst();
    }
  }

  private synchronized String answer(String question) {
    long first = shared - outbox.size();
    long from =
        parse(question, Cursor.class)
            .filter(cursor -> run.equals(cursor.run()))
            .map(cursor -> Math.min(shared, Math.max(first, cursor.next())))
            .orElse(first);
    List<TimelineEvent> some = outbox.stream().skip(from - first).limit(EVENTS_AT_ONCE).toList();
    return Gsons.UNESCAPED.toJson(new Batch(own, some, new Cursor(run, from + some.size())));
  }

  /**
   * Returns the nodes that gossip knows, one for each peer URL.
   *
   * @param asks whether to request new reports from them, which a later call returns
   */
  List<Peer> poll(boolean asks) {
    long now = nanos.getAsLong();
    Map<String, PeerSighting> newest = new TreeMap<>();
    for (PeerSighting each : sources.gossip().map(Gossip::sightings).orElse(List.of())) {
      newest.merge(
          each.info().peerUrl(), each, (a, b) -> a.lastSeenNanos() - b.lastSeenNanos() > 0 ? a : b);
    }
    byInstance
        .keySet()
        .retainAll(newest.values().stream().map(each -> each.info().instance()).toList());
    List<Peer> peers = new ArrayList<>();
    for (PeerSighting each : newest.values()) {
      Contact contact =
          byInstance.computeIfAbsent(each.info().instance(), instance -> new Contact());
      boolean present = now - each.lastSeenNanos() < PRESENCE;
      long unanswered = contact.unanswered.orElse(now);
      if (each.lastSeenNanos() - unanswered > 0) {
        // The peer gossiped after the request, so only a later request can show that it is dead.
        unanswered = now;
        contact.unanswered = contact.asking ? OptionalLong.of(now) : OptionalLong.empty();
      }
      peers.add(
          new Peer(
              each.info(), present && now - unanswered < SILENCE_TIMEOUT_NANOS, contact.report));
      if (present && !contact.asking && (asks || contact.hasMore)) {
        served.ifPresent(questions -> ask(questions, each.info(), contact, now));
      }
    }
    return peers;
  }

  private void ask(Questions questions, NodeInfo peer, Contact contact, long now) {
    contact.asking = true;
    contact.hasMore = false;
    contact.unanswered = OptionalLong.of(contact.unanswered.orElse(now));
    calls.execute(() -> {
      try {
        replied(
            contact,
            questions.ask(peer, TOPIC, Gsons.UNESCAPED.toJson(contact.cursor), TIMEOUT).join());
      } finally {
        contact.asking = false;
      }
    });
  }

  private void replied(Contact contact, Questions.Reply reply) {
    if (reply.outcome() != Questions.Outcome.SILENT) {
      contact.unanswered = OptionalLong.empty();
    }
    if (reply.outcome() == Questions.Outcome.ANSWERED) {
      parse(reply.text(), Batch.class)
          .filter(batch -> batch.report() != null && batch.cursor() != null)
          .ifPresent(batch -> {
            List<TimelineEvent> some = NodeReport.bounded(batch.events());
            some.forEach(events);
            contact.report = batch.report();
            contact.cursor = batch.cursor();
            contact.hasMore = some.size() >= EVENTS_AT_ONCE;
          });
    }
  }

  private static <T> Optional<T> parse(String text, Class<T> type) {
    try {
      return Optional.ofNullable(Gsons.UNESCAPED.fromJson(text, type));
    } catch (RuntimeException e) {
      // Catch any RuntimeException, because Gson also passes on those from record constructors.
      LOG.debug("a message of another node is unreadable", e);
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    subscription.close();
  }
}
