package sh.crit.e2d.core.internal.service;

import com.google.gson.JsonParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Questions;

/**
 * Asks the other nodes for the facts that only they know, so that all nodes judge the cluster
 * alike. The facts contain no free text, because anybody can pose as a node on plain gossip.
 * Thread-safe.
 */
public final class SharedFacts {
  public static final String TOPIC = "facts";
  public static final Duration INTERVAL = Duration.ofSeconds(3);

  private static final Duration MAX_AGE = Duration.ofSeconds(30);

  private final Map<String, Received> byNode = new ConcurrentHashMap<>();

  /**
   * What a node knows by itself. Later versions of e2d may only add fields.
   *
   * @param causes the codes of its problems
   * @param backup the ID of the newest backup of the cluster in its store; empty for none
   * @param revision the revision up to which that store has the cluster's writes
   * @param covered the last revision within that reach that the node has seen as current; 0 for
   *     none
   * @param coveredMillis how long ago it was current
   * @param secondary the same facts about its second store; null without one
   */
  record OfNode(
      List<String> causes,
      String clusterId,
      String backup,
      long revision,
      long covered,
      long coveredMillis,
      OfNode secondary) {
    OfNode {
      causes = causes == null ? List.of() : causes.stream().filter(Objects::nonNull).toList();
      clusterId = Objects.requireNonNullElse(clusterId, "");
      backup = Objects.requireNonNullElse(backup, "");
    }

    OfNode with(OfNode second) {
      return new OfNode(causes, clusterId, backup, revision, covered, coveredMillis, second);
    }

    String json() {
      return Gsons.COMPACT.toJson(this);
    }
  }

  /**
   * @param askedNanos when the question was sent
   */
  record Received(OfNode facts, long askedNanos) {}

  Map<String, Received> byNode() {
    return Map.copyOf(byNode);
  }

  /**
   * Asks the nodes and waits for them. A node that is slow to answer keeps its last facts for a
   * while.
   */
  void ask(Questions questions, List<NodeInfo> nodes, LongSupplier nanos) {
    byNode.keySet().retainAll(nodes.stream().map(NodeInfo::name).toList());
    long asked = nanos.getAsLong();
    byNode.values().removeIf(old -> asked - old.askedNanos() > MAX_AGE.toNanos());
    nodes.stream()
        .map(node ->
            questions
                .ask(node, TOPIC, "", INTERVAL)
                .thenAccept(reply ->
                    parse(reply)
                        .ifPresent(facts -> byNode.put(node.name(), new Received(facts, asked)))))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static Optional<OfNode> parse(Questions.Reply reply) {
    try {
      return reply.outcome() == Questions.Outcome.ANSWERED
          ? Optional.ofNullable(Gsons.COMPACT.fromJson(reply.text(), OfNode.class))
          : Optional.empty();
    } catch (JsonParseException e) {
      return Optional.empty();
    }
  }
}
