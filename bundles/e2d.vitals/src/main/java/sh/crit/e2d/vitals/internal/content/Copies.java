package sh.crit.e2d.vitals.internal.content;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.api.model.NodeInfo;
import sh.crit.e2d.spi.gossip.Gossip;
import sh.crit.e2d.spi.gossip.Questions;

/**
 * Keeps a copy from outvoting the member that has the right data. A member that joins, or has
 * fallen far behind, gets the leader's database with any damage in it. So it confirms no other
 * member until its own scan has agreed with two of them. That scan follows each start, and comes at
 * least once an hour.
 *
 * <p>Each node knows this of its own member, and the others ask it while the data differs. They
 * remember a copy until they agree again, because its own node forgets it when etcd restarts. One
 * thread uses this class, and any may answer the question.
 */
final class Copies implements AutoCloseable {
  private static final String TOPIC = "content.copied";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int AGREEING = 3;

  private final Questions questions;
  private final LongSupplier pid;
  private final LongSupplier received;
  private final Gossip.Subscription topic;
  private final Map<Long, Boolean> answers = new HashMap<>();
  private volatile Database confirmed = new Database(0, 0);

  /** The own database, told by how many an etcd process has received from leaders. */
  record Database(long pid, long received) {}

  Copies(Questions questions, LongSupplier pid, LongSupplier received) {
    this.questions = questions;
    this.pid = pid;
    this.received = received;
    this.topic = questions.answer(TOPIC, Questions.Asker.ANYBODY, any -> String.valueOf(isCopy()));
  }

  Database own() {
    return new Database(pid.getAsLong(), received.getAsLong());
  }

  /** Notes the result of a scan that began with this database. */
  void scanned(Database database, DatabaseScan.Result result) {
    if (result.agreeing().size() >= AGREEING && !result.finding().differs()) {
      confirmed = database;
      answers.clear();
    }
  }

  private boolean isCopy() {
    Database now = own();
    return now.received() > 0 && !now.equals(confirmed);
  }

  /** Returns the finding without the members that may only repeat another one. */
  Finding leftOutOf(Finding found, List<NodeInfo> peers) {
    // Without keys, the own file cannot be parsed, which needs no vote.
    if (found.keys().isEmpty()) {
      return found;
    }
    found.versions().stream()
        .filter(version -> version.size() > 1)
        .flatMap(List::stream)
        .forEach(
            member ->
                (member.id() == found.memberId() ? Optional.of(isCopy()) : ask(member, peers))
                    .ifPresent(copy -> answers.merge(member.id(), copy, Boolean::logicalOr)));
    return found.with(found.versions().stream().map(this::independent).toList());
  }

  /** A node of an earlier version does not know the question, and counts as no copy. */
  private Optional<Boolean> ask(Member member, List<NodeInfo> peers) {
    return peers.stream()
        .filter(node -> member.isAt(node.peerUrl()))
        .findAny()
        .map(node -> questions.ask(node, TOPIC, "", TIMEOUT).join())
        .flatMap(
            reply ->
                switch (reply.outcome()) {
                  case ANSWERED -> Optional.of(Boolean.parseBoolean(reply.text()));
                  case UNKNOWN -> Optional.of(false);
                  case REFUSED, SILENT -> Optional.empty();
                });
  }

  /** A member whose node has not answered yet may be a copy. */
  private List<Member> independent(List<Member> version) {
    List<Member> originals =
        version.stream().filter(member -> !answers.getOrDefault(member.id(), true)).toList();
    return originals.isEmpty() ? version.subList(0, 1) : originals;
  }

  @Override
  public void close() {
    topic.close();
  }
}
