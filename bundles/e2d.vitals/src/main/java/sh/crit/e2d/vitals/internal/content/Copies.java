package sh.crit.e2d.vitals.internal.content;

import java.time.Duration;
import java.util.List;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;

/**
 * Keeps members with copied databases from outvoting a member that has the right data when the
 * members' data is compared. A member that joins, or has fallen far behind, gets the leader's
 * database, including any damage. So it does not confirm another member's data until its own scan
 * has agreed with all voters.
 *
 * <p>Each node knows whether its own member's database may be a copy, and the other nodes ask it.
 * If a node does not answer, or its e2d version does not support the question, its member's
 * database is assumed to be a copy.
 */
final class Copies implements AutoCloseable {
  static final String TOPIC = "content.copied";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Questions.Reply NO =
      Questions.Reply.of(Questions.Outcome.ANSWERED, String.valueOf(false));

  private final Questions questions;
  private final DatabaseOrigin origin;
  private final Gossip.Subscription topic;

  Copies(Questions questions, DatabaseOrigin origin) {
    this.questions = questions;
    this.origin = origin;
    this.topic =
        questions.answer(TOPIC, Questions.Asker.ANYBODY, any -> String.valueOf(origin.mayBeCopy()));
  }

  /** Returns the finding without the members whose data may only be a copy of another member's. */
  Finding leftOutOf(Finding found, List<NodeInfo> peers) {
    // A difference without keys means that the local file cannot be parsed, which needs no vote.
    if (found.differs() && found.keys().isEmpty()) {
      return found;
    }
    return found.with(
        found.versions().stream()
            .map(version -> independent(version, found.memberId(), peers))
            .toList());
  }

  private List<Member> independent(List<Member> version, long ownId, List<NodeInfo> peers) {
    if (version.size() == 1) {
      return version;
    }
    List<Member> originals =
        version.stream()
            .filter(member ->
                member.id() == ownId ? !origin.mayBeCopy() : confirmsNotCopy(member, peers))
            .toList();
    return originals.isEmpty() ? version.subList(0, 1) : originals;
  }

  private boolean confirmsNotCopy(Member member, List<NodeInfo> peers) {
    return peers.stream()
        .filter(node -> member.isAt(node.peerUrl()))
        .anyMatch(node -> questions.ask(node, TOPIC, "", TIMEOUT).join().equals(NO));
  }

  @Override
  public void close() {
    topic.close();
  }
}
