package sh.crit.e2d.core.internal.order;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.api.model.NodeInfo;
import sh.crit.e2d.spi.gossip.Gossip;
import sh.crit.e2d.spi.gossip.Questions;
import sh.crit.e2d.spi.gossip.Questions.Outcome;
import sh.crit.e2d.spi.gossip.Questions.Reply;
import sh.crit.e2d.spi.order.PreparedOrder;

/**
 * Keeps two nodes from stopping their etcds at once, also when the database is too full for the
 * cluster's lock. A node first notes that it wants to restart, and then asks the others whether
 * they do. Of two that overlap at least one sees the other, and refuses.
 */
final class RestartTurn implements AutoCloseable {
  private static final String TOPIC = "restarting";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final NodeControl control;
  private final PodWatch pods;
  private final AtomicBoolean taken = new AtomicBoolean();
  private final Gossip.Subscription answering;
  private volatile boolean closed;

  RestartTurn(NodeControl control, Questions questions, PodWatch pods) {
    this.pods = pods;
    this.control = control;
    this.answering = questions.answer(TOPIC, Questions.Asker.ANYBODY, text -> taken.toString());
  }

  /** Carries out this node's restart, and tells everybody who asks meanwhile. */
  List<String> during(PreparedOrder.Action restart) throws E2dException {
    if (!taken.compareAndSet(false, true)) {
      throw refused("this node is restarting its etcd already");
    }
    try {
      return restart.run();
    } finally {
      taken.set(false);
    }
  }

  /**
   * Refuses unless the nodes of these members leave their etcds running. Called {@link #during}.
   *
   * @param locked whether this node holds the lock. It still asks, because another may have begun
   *     while the database was full, but it does not insist on an answer
   */
  void requireFree(List<Member> others, boolean locked) throws E2dException {
    for (NodeInfo node : control.present()) {
      if (others.stream().anyMatch(member -> member.isAt(node.peerUrl()))) {
        Reply reply = control.reply(control.ask(node, TOPIC, "", TIMEOUT), () -> {});
        if (reply.outcome() == Outcome.ANSWERED && Boolean.parseBoolean(reply.text())) {
          throw refused(node.name() + " is restarting its etcd");
        }
        if (!locked && (reply.outcome() == Outcome.SILENT || reply.outcome() == Outcome.REFUSED)) {
          throw refused(node.name() + " may be restarting its etcd, and " + reply.text());
        }
      }
    }
    // This comes last, because a node gives up its turn only after it has evicted a pod.
    Optional<String> threat = pods.threatTo(others);
    if (threat.isPresent()) {
      throw refused(threat.get());
    }
  }

  private static E2dException refused(String why) {
    return new E2dException(
        ErrorCode.REFUSED_FOR_NOW,
        "order",
        "",
        "refused: " + why + "; nothing was changed. Try again later");
  }

  /** Whether this node is stopping. */
  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    answering.close();
  }
}
