package sh.crit.e2d.internal.gossip;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Sends requests, called questions, to other e2d processes and answers theirs, over the connections
 * of {@link Gossip}.
 *
 * <p><b>Lifecycle.</b> The same as {@link Gossip}; when gossip closes, pending questions complete
 * with {@link Outcome#SILENT}. <b>Threading.</b> May be called from any thread; {@link #ask} may
 * take a second if it has to connect. Responders run on the implementation's threads, a few at a
 * time, and may take as long as they need. <b>Errors.</b> Returned as replies, never thrown.
 * <b>Cancellation.</b> A caller that cancels or times out gets no reply; the peer is not informed.
 *
 * <p>A question is answered at most once, only by the peer that was asked, and never long after it
 * was asked. Questions that only the cluster may ask are refused if gossip is not secured. After
 * {@link Outcome#SILENT}, the peer may or may not have acted on the question. Control characters in
 * texts arrive as {@code ?}, except line endings in answers.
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
   * @param topic selects the peer's responder
   * @param text the question, in a format that the topic defines; at most {@link #MAX_BYTES}
   * @param timeout how long to wait for the answer
   * @return a future that completes with the reply, never exceptionally
   */
  CompletableFuture<Reply> ask(NodeInfo peer, String topic, String text, Duration timeout);

  /**
   * Registers the responder of a topic until the subscription is closed. Replaces any previous
   * responder.
   */
  Gossip.Subscription answer(String topic, Asker asker, Responder responder);

  /**
   * Registers a responder for frequent questions that are answered quickly, such as requests for
   * parts of a file. Up to a few hundred questions are queued, without delaying other topics.
   */
  Gossip.Subscription answerInTurn(String topic, Asker asker, Responder responder);

  /**
   * Like {@link #answerInTurn}, but the answers are sent as raw bytes instead of text. An
   * implementation that cannot send bytes treats the topic as unknown.
   */
  Gossip.Subscription answerWithBytes(String topic, Asker asker, BytesResponder responder);

  /** Who may ask questions of a topic. */
  enum Asker {
    /**
     * Any node that can connect, even unauthenticated. For topics without side effects or secrets.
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
     * @param text the text that was passed to {@link Questions#ask}
     * @throws E2dException if there is no answer; the asker gets the exception's message
     */
    String answer(String text) throws E2dException;

    /**
     * Answers a question, given the node that asked it. The gossip implementation calls this
     * overload.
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
     * @return at most {@link #MAX_CONTENT_BYTES} bytes, which must not be modified afterwards
     * @throws E2dException if there is no answer; the asker gets the exception's message
     */
    ByteBuffer answer(Optional<NodeInfo> asker, String text) throws E2dException;
  }

  /**
   * The result of a question.
   *
   * @param text the answer, or else a one-line reason why there is none, worded to follow the
   *     peer's name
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
    /** The peer's e2d version does not know the topic, or does not support questions at all. */
    UNKNOWN,
    /** The peer could not be reached, or did not answer in time. */
    SILENT
  }
}
