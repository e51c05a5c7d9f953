package sh.crit.e2d.internal.gossip;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Sends questions to other e2d processes and answers theirs, over the connections of {@link
 * Gossip}.
 *
 * <p><b>Lifecycle.</b> As that of {@link Gossip}; open questions end as {@link Outcome#SILENT} when
 * it closes. <b>Threading.</b> Any thread; {@link #ask} may take a second if it has to connect.
 * Responders run on the provider's threads, a few at a time, and may take as long as they need.
 * <b>Errors.</b> Replies, never exceptions. <b>Cancellation.</b> An asker that cancels or times out
 * gets no reply; the peer is not informed.
 *
 * <p>Guarantees: a question is answered at most once, only by the peer that was asked, and never
 * long after it was asked; questions that only the cluster may ask are refused if gossip is not
 * secured. {@link Outcome#SILENT} does not show whether the peer has done what it was asked for.
 * Control characters in texts arrive as {@code ?}, except line ends in answers.
 */
public interface Questions {
  /** The maximum length of a question or an answer, in bytes of UTF-8. */
  int MAX_BYTES = 64 * 1024;

  /** The maximum length of an answer of {@link #answerWithBytes}. */
  int MAX_CONTENT_BYTES = 128 * 1024;

  /**
   * Asks a peer.
   *
   * @param peer the peer's last known state
   * @param topic the topic of the responder
   * @param text the content of the question, in a format of the topic; at most {@link #MAX_BYTES}
   * @param timeout when to give up
   * @return completes with the reply, never exceptionally
   */
  CompletableFuture<Reply> ask(NodeInfo peer, String topic, String text, Duration timeout);

  /**
   * Registers the responder of a topic, in place of an earlier one, until the subscription is
   * closed.
   */
  Gossip.Subscription answer(String topic, Asker asker, Responder responder);

  /**
   * Registers a responder for many questions that are answered quickly, for example for parts of a
   * file. Up to some hundred of them are queued, without delaying other topics.
   */
  Gossip.Subscription answerInTurn(String topic, Asker asker, Responder responder);

  /**
   * Like {@link #answerInTurn}, but the answers are sent as raw bytes instead of text. Providers
   * that cannot do that treat the topic as unknown.
   */
  Gossip.Subscription answerWithBytes(String topic, Asker asker, BytesResponder responder);

  /** Who may ask questions of a topic. */
  enum Asker {
    /**
     * Every node that can connect, secured or not: the answer changes nothing and contains no
     * secret.
     */
    ANYBODY,
    /** Only nodes that have proven that they belong to the cluster. */
    CLUSTER
  }

  /** Answers the questions of a topic. */
  @FunctionalInterface
  interface Responder {
    /**
     * Answers a question.
     *
     * @param text as given to {@link Questions#ask}
     * @throws E2dException if there is no answer; the asker gets its message
     */
    String answer(String text) throws E2dException;

    /**
     * Answers a question of a known asker. Providers call this method.
     *
     * @param asker the asker's last known state; empty if there is none yet
     */
    default String answer(Optional<NodeInfo> asker, String text) throws E2dException {
      return answer(text);
    }
  }

  /** Answers the questions of a topic with bytes. */
  @FunctionalInterface
  interface BytesResponder {
    /**
     * Answers a question.
     *
     * @param asker the asker's last known state; empty if there is none yet
     * @return at most {@link #MAX_CONTENT_BYTES}, which are not changed any more
     * @throws E2dException if there is no answer; the asker gets its message
     */
    ByteBuffer answer(Optional<NodeInfo> asker, String text) throws E2dException;
  }

  /**
   * The result of a question.
   *
   * @param text the answer; otherwise the reason why there is none, one line that continues after
   *     the peer's name
   * @param bytes the answer of a {@link BytesResponder}; otherwise empty
   */
  record Reply(Outcome outcome, String text, ByteBuffer bytes) {
    /** A reply without bytes. */
    public static Reply of(Outcome outcome, String text) {
      return new Reply(outcome, text, ByteBuffer.allocate(0));
    }
  }

  /** Whether there is an answer. */
  enum Outcome {
    /** There is an answer. */
    ANSWERED,
    /** The peer refused, with a reason. */
    REFUSED,
    /** The peer's version does not know the topic, or answers no questions at all. */
    UNKNOWN,
    /** The peer could not be reached, or did not answer in time. */
    SILENT
  }
}
