package sh.crit.e2d.core.internal.engine.owner;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

/**
 * Lets a joining node ask whether its cluster {@link BinaryManager#keepsHistory keeps its history},
 * that is, runs without e2d's default compaction. The node must use the same setting, because a
 * member with compaction would compact the whole cluster once it became the leader.
 */
public final class HistoryQuestion {
  private static final String TOPIC = "keeps-history";
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private HistoryQuestion() {}

  /** Answers the other nodes until the returned subscription is closed. */
  public static Gossip.Subscription answer(EngineParts parts) {
    return parts
        .questions()
        .answer(
            TOPIC,
            Questions.Asker.ANYBODY,
            text -> String.valueOf(parts.process().binaryManager().keepsHistory()));
  }

  /** Asks the members' nodes whether the cluster keeps its history. */
  public static boolean ask(EngineParts parts, ClusterReading cluster) throws E2dException {
    List<CompletableFuture<Reply>> asked =
        parts.gossip().sightings().stream()
            .map(PeerSighting::info)
            .filter(node -> isMember(node, cluster))
            .map(node -> parts.questions().ask(node, TOPIC, "", TIMEOUT))
            .toList();
    return keepsHistory(asked.stream().map(CompletableFuture::join).toList());
  }

  private static boolean isMember(NodeInfo node, ClusterReading cluster) {
    return cluster.members().stream()
        .anyMatch(member -> node.data().isOf(cluster.clusterId(), member.id()));
  }

  /**
   * Whether any node replied that it keeps its history. A node that does not support the request is
   * assumed to compact.
   *
   * @throws E2dException REFUSED_FOR_NOW if all nodes fail to answer
   */
  static boolean keepsHistory(List<Reply> replies) throws E2dException {
    if (!replies.isEmpty()
        && replies.stream()
            .map(Reply::outcome)
            .noneMatch(List.of(Outcome.ANSWERED, Outcome.UNKNOWN)::contains)) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "core.join",
          "",
          "no other node has answered whether the cluster compacts its history");
    }
    return replies.stream()
        .anyMatch(
            reply -> reply.outcome() == Outcome.ANSWERED && Boolean.parseBoolean(reply.text()));
  }
}
