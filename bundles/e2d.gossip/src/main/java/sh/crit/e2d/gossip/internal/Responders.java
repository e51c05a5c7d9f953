package sh.crit.e2d.gossip.internal;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.gossip.Questions.BytesResponder;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;
import sh.crit.e2d.internal.gossip.Questions.Responder;

/**
 * Answers the requests of peers on dedicated threads. When all threads are busy, a request is
 * refused, unless its topic was registered as one whose requests wait in a queue.
 */
final class Responders implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Responders.class);
  static final int MAX_THREADS = 4;

  private static final int QUEUE_THREADS = 2;
  private static final int MAX_QUEUED = 256;

  /**
   * The maximum age of a request. Age is measured from the last gossip message of this node that
   * the sender had received, and those are sent every second. An older request was held up in a
   * queue because this process or its machine was stalled, and the sender has given up since.
   */
  static final Duration MAX_AGE = Duration.ofSeconds(20);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final BooleanSupplier secured;
  private final LongSupplier clock;
  private final Map<String, Entry> entries = new ConcurrentHashMap<>();
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          0, MAX_THREADS, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), Responders::thread);

  private final ThreadPoolExecutor queue =
      new ThreadPoolExecutor(
          QUEUE_THREADS,
          QUEUE_THREADS,
          1,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_QUEUED),
          Responders::thread);

  private record Entry(Asker asker, Answerer answerer, boolean inTurn) {}

  private interface Answerer {
    Reply answer(Optional<NodeInfo> from, String text) throws E2dException;
  }

  Responders(BooleanSupplier secured, LongSupplier clock) {
    this.secured = secured;
    this.clock = clock;
    queue.allowCoreThreadTimeOut(true);
  }

  private static Thread thread(Runnable task) {
    Thread thread = new Thread(task, "e2d-gossip-answer");
    thread.setDaemon(true);
    return thread;
  }

  Gossip.Subscription add(String topic, Asker asker, Responder responder, boolean inTurn) {
    return add(
        topic,
        new Entry(
            asker,
            (from, question) -> {
              String text = responder.answer(from, question);
              return PeerMessage.fits(text) ? Reply.of(Outcome.ANSWERED, text) : tooLong();
            },
            inTurn));
  }

  Gossip.Subscription add(String topic, Asker asker, BytesResponder responder) {
    return add(
        topic,
        new Entry(
            asker,
            (from, question) -> {
              ByteBuffer bytes = responder.answer(from, question);
              return bytes.remaining() <= Questions.MAX_CONTENT_BYTES
                  ? new Reply(Outcome.ANSWERED, "", bytes)
                  : tooLong();
            },
            true));
  }

  private Gossip.Subscription add(String topic, Entry entry) {
    entries.put(topic, entry);
    return () -> entries.remove(topic, entry);
  }

  /**
   * Handles a request and returns at once. The responder runs on another thread, while a request
   * that cannot be accepted is refused on the calling thread.
   *
   * @param from supplies the last known state of the requesting node
   */
  void take(PeerMessage question, Supplier<Optional<NodeInfo>> from, Consumer<Reply> reply) {
    Entry entry = entries.get(question.topic());
    if (entry == null) {
      reply.accept(Reply.of(Outcome.UNKNOWN, "does not support this request"));
    } else if (entry.asker() == Asker.CLUSTER && !secured.getAsBoolean()) {
      reply.accept(
          refused(
              "does not accept this from other nodes, because its gossip is not secured;"
                  + " see e2d status there, or run the command on that node"));
    } else if (clock.getAsLong() - question.heard() > MAX_AGE.toNanos()) {
      reply.accept(refused("received the request too late and did nothing; try again"));
    } else {
      begin(entry, () -> reply.accept(answered(entry, from, question)), reply);
    }
  }

  private void begin(Entry entry, Runnable answer, Consumer<Reply> reply) {
    try {
      (entry.inTurn() ? queue : threads).execute(answer);
    } catch (RejectedExecutionException e) {
      reply.accept(refused("is busy with other requests; try again"));
    }
  }

  private static Reply answered(
      Entry entry, Supplier<Optional<NodeInfo>> from, PeerMessage question) {
    try {
      return entry.answerer().answer(from.get(), question.text());
    } catch (E2dException e) {
      return refused("refused: " + e.getMessage());
    } catch (RuntimeException | Error e) {
      LOG.error("could not answer a request about {}", question.topic(), e);
      return refused("failed to answer; see its log");
    }
  }

  private static Reply tooLong() {
    return refused("has an answer that is too large to send");
  }

  private static Reply refused(String why) {
    return Reply.of(Outcome.REFUSED, why);
  }

  /** Interrupts the responders that are running. */
  @Override
  public void close() {
    queue.shutdownNow();
    threads.shutdownNow();
    try {
      if (!threads.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.warn("answering another node's request takes too long");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
