package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

/**
 * Keeps two nodes from taking voters out of service at the same time, even when an etcd alarm makes
 * the cluster's lock unavailable. A node first marks itself as busy (takes its turn), and then asks
 * the others whether they are busy. If two nodes overlap, at least one sees the other and refuses.
 * Thread-safe.
 */
public final class Turn {
  private static final String TOPIC = "restarting";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String BUSY = "restarting its etcd or removing a member";

  private final Questions questions;
  private final AtomicBoolean taken = new AtomicBoolean();

  Turn(Questions questions) {
    this.questions = questions;
  }

  /** The work that a node does while it holds its turn. */
  public interface Work<T> {
    T run() throws E2dException;
  }

  /** Answers other nodes that ask whether this node is busy, until the subscription is closed. */
  public Gossip.Subscription answer() {
    return questions.answer(TOPIC, Questions.Asker.ANYBODY, text -> taken.toString());
  }

  /** Does the work, and meanwhile reports this node as busy to every node that asks. */
  public <T> T during(Work<T> work) throws E2dException {
    if (!taken.compareAndSet(false, true)) {
      throw refused("this node is " + BUSY + " already");
    }
    try {
      return work.run();
    } finally {
      taken.set(false);
    }
  }

  /**
   * Throws if the node of any of these members reports that it is busy. Must be called inside
   * {@link #during}.
   *
   * @param locked whether this node holds the cluster's lock. If so, a missing answer is tolerated.
   *     The nodes are still asked, because one may have begun without the lock during an alarm
   */
  public void requireFree(List<NodeInfo> present, List<Member> others, boolean locked)
      throws E2dException {
    for (NodeInfo node : present) {
      if (others.stream().anyMatch(member -> member.isAt(node.peerUrl()))) {
        Reply reply = questions.ask(node, TOPIC, "", TIMEOUT).join();
        if (reply.outcome() == Outcome.ANSWERED && Boolean.parseBoolean(reply.text())) {
          throw refused(node.name() + " is " + BUSY);
        }
        if (!locked && (reply.outcome() == Outcome.SILENT || reply.outcome() == Outcome.REFUSED)) {
          throw refused(node.name() + " may be " + BUSY + ", and " + reply.text());
        }
      }
    }
  }

  /** Returns the error for a command that is refused but may succeed later. */
  public static E2dException refused(String why) {
    return new E2dException(
        ErrorCode.REFUSED_FOR_NOW,
        "order",
        "",
        "refused: " + why + "; nothing was changed. Try again later");
  }
}
