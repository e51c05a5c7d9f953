package sh.crit.e2d.core.internal.operation.restart;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Rollout;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PodSet;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

/**
 * Gathers the facts for a {@link Rollout}. Each node is asked which members it cannot reach,
 * because each node has its own view of DNS, and a pod's readiness only proves that it can reach
 * the leader.
 */
final class RolloutSurvey implements AutoCloseable {
  private static final String TOPIC = "unreached";
  private static final Duration PROBE = Duration.ofSeconds(2);
  private static final Duration QUESTION = Duration.ofSeconds(6);

  private final EngineParts parts;
  private final NodeControl control;
  private final PodSetReader pods;
  private final Gossip.Subscription responder;

  RolloutSurvey(EngineParts parts, NodeControl control, PodSetReader pods) {
    this.parts = parts;
    this.control = control;
    this.pods = pods;
    this.responder = parts.questions().answer(TOPIC, Questions.Asker.ANYBODY, text -> unreached());
  }

  /**
   * Lists the members that this node cannot reach. If etcd denies this node access, the node cannot
   * check and lists none. This must not block the pod update, which may supply the missing
   * password.
   */
  private String unreached() throws E2dException {
    if (control.seen().lockout().isPresent()) {
      return "";
    }
    List<Member> members = control.cluster().reading().members();
    return String.join(
        "\n", members.stream().filter(m -> !answers(m)).map(Rollout::podOf).toList());
  }

  /** Collects the current facts from the members and their nodes. */
  Rollout of(PodSet set, boolean stopping) throws E2dException {
    Optional<ClusterReading> cluster = cluster();
    Observation seen = control.seen();
    List<Member> members =
        cluster
            .map(ClusterReading::members)
            .or(() -> seen.etcd().data().value().map(DataDescriptor::members))
            .orElse(List.of());
    Set<String> answering = new HashSet<>();
    Set<String> serving = new HashSet<>();
    for (Member member : members) {
      if (set.pod(Rollout.podOf(member)).isPresent() && answers(member)) {
        answering.add(member.name());
        if (cluster.isPresent() && control.serves(member.clientUrls(), PROBE)) {
          serving.add(member.name());
        }
      }
    }
    // Check connectivity between members only if all but one of them serve. Otherwise no member may
    // be stopped anyway.
    boolean links = !stopping && cluster.isPresent() && serving.size() + 1 >= members.size();
    Map<String, Rollout.Peer> nodes = peers(links && set.isUpdating() ? serving : Set.of());
    boolean restoring =
        seen.state().inPlaceRestore().isPresent() || parts.restorer().underWay().isPresent();
    String self = seen.self().name();
    nodes.put(self, new Rollout.Peer(seen.etcd().running(), restoring, List.of()));
    return new Rollout(
        self, stopping, set, pods.unchanged(), cluster, nodes, answering, serving, paused());
  }

  private Optional<ClusterReading> cluster() {
    try {
      return Optional.of(control.cluster().reading());
    } catch (E2dException e) {
      return Optional.empty();
    }
  }

  private boolean answers(Member member) {
    try {
      return member.started()
          && control.client().status(member.clientUrls().get(0), PROBE).memberId() == member.id();
    } catch (E2dException e) {
      return false;
    }
  }

  /**
   * Returns the state of the other reachable nodes, except those that are stopping. A node in
   * {@code asked} is left out if it does not reply. A starting node cannot report its connectivity
   * yet, and is included without it.
   */
  private Map<String, Rollout.Peer> peers(Set<String> asked) throws E2dException {
    List<NodeInfo> present = control.present();
    Map<NodeInfo, CompletableFuture<Reply>> replies = new HashMap<>();
    present.stream()
        .filter(node -> asked.contains(node.name()))
        .forEach(node -> replies.put(node, control.ask(node, TOPIC, "", QUESTION)));
    Map<String, Rollout.Peer> peers = new HashMap<>();
    for (NodeInfo node : present) {
      Reply reply =
          replies.containsKey(node)
              ? control.reply(replies.get(node), () -> {})
              : Reply.of(Outcome.UNKNOWN, "");
      boolean answered = reply.outcome() == Outcome.ANSWERED;
      if ((answered || reply.outcome() == Outcome.UNKNOWN)
          && node.status() != NodeStatus.STOPPING) {
        boolean restoring = node.rewind().isPresent() || node.status() == NodeStatus.RESTORING;
        List<String> unreached = answered ? reply.text().lines().toList() : List.of();
        peers.put(node.name(), new Rollout.Peer(node.etcdRunning(), restoring, unreached));
      }
    }
    return peers;
  }

  /**
   * Lists the paused nodes. This includes unreachable nodes that were paused when last seen,
   * because a pause survives a restart.
   */
  private List<String> paused() throws E2dException {
    List<NodeInfo> oldestFirst = new ArrayList<>(control.unresponsive());
    oldestFirst.addAll(control.present());
    Map<String, Stance> stances = new HashMap<>();
    oldestFirst.forEach(node -> stances.put(node.name(), node.stance().orElse(Stance.ACTIVE)));
    stances.put(control.seen().self().name(), control.seen().state().stance());
    return stances.keySet().stream().filter(name -> stances.get(name) == Stance.PAUSED).toList();
  }

  @Override
  public void close() {
    responder.close();
  }
}
