package sh.crit.e2d.snapshot.internal.osgi;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.snapshot.internal.store.ClusterTraffic;

/** Exchanges statistics on the backup store's traffic with the other nodes. Thread-safe. */
final class TrafficQuestions {
  private static final String TOPIC = "store-traffic";
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long PRESENCE = Duration.ofSeconds(6).toNanos();

  private final Map<Questions, Gossip.Subscription> served = new ConcurrentHashMap<>();

  void serve(Questions questions, ClusterTraffic traffic) {
    served.put(
        questions, questions.answer(TOPIC, Questions.Asker.ANYBODY, text -> traffic.answer()));
  }

  void leave(Questions questions) {
    Optional.ofNullable(served.remove(questions)).ifPresent(Gossip.Subscription::close);
  }

  Optional<Questions> questions() {
    return served.keySet().stream().findAny();
  }

  /**
   * Asks the other nodes, and returns their answers by node name. The answer is empty for a member
   * that does not reply.
   */
  Map<String, String> ask(List<PeerSighting> sightings, Optional<NodeStatusView> status) {
    // A companion ignores etcd's members, because they run no e2d node that could answer.
    List<MemberView> members =
        status
            .filter(own -> own.companion().isEmpty())
            .map(NodeStatusView::members)
            .orElse(List.of());
    Map<String, String> answers = new HashMap<>();
    members.forEach(member -> answers.put(member.name(), ""));
    Map<String, CompletableFuture<Questions.Reply>> replies = new HashMap<>();
    Optional<Questions> questions = questions();
    for (PeerSighting peer : sightings) {
      if (questions.isPresent() && System.nanoTime() - peer.lastSeenNanos() < PRESENCE) {
        replies.put(peer.info().name(), questions.get().ask(peer.info(), TOPIC, "", TIMEOUT));
      } else if (members.isEmpty()) {
        answers.put(peer.info().name(), "");
      }
    }
    replies.forEach((name, reply) -> answers.put(name, text(reply.join())));
    answers.remove("");
    status.map(NodeStatusView::node).ifPresent(answers::remove);
    return answers;
  }

  private static String text(Questions.Reply reply) {
    return reply.outcome() == Questions.Outcome.ANSWERED ? reply.text() : "";
  }
}
